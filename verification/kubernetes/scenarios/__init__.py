"""The scenarios. Each takes the shared release, and returns what the result table shows."""
