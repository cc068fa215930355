"""The control plane, and the stand-ins for images, volumes and DNS."""
