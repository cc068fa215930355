# Mirrors streams of the queue group shop from the first site to the second. See docs/connectors/mirror.md.
url: ${SECOND_SITE}
connectors:
  from-first:
    type: mirror
    source:
      url: ${FIRST_SITE}
    group: shop
    streams: [orders, "audit-*"]
