"""What scenarios use to drive a release and to judge its traffic."""
