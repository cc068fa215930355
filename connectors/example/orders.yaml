# Copies orders from the outbox of one embedded H2 database to a table in another one. Run it from the root folder of
# Sluice, with SLUICE_URL set. The two scripts make the tables and three orders.
connectors:
  from-shop:
    type: outbox
    database:
      url: jdbc:h2:./data/example/shop;INIT=RUNSCRIPT FROM 'connectors/example/shop.sql'
    table: outbox
    queue: shop/orders
  to-warehouse:
    type: sink
    queue: shop/orders
    database:
      url: jdbc:h2:./data/example/warehouse;INIT=RUNSCRIPT FROM 'connectors/example/warehouse.sql'
    table: orders
    columns:
      id: key
      customer: $.customer
      total: $.total
