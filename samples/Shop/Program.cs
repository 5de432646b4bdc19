using System.CommandLine;
using DynaCluster.Client;
using DynaCluster.Client.Streams;
using DynaCluster.Protocol.Api;
using Shop;

Option<string> endpoint = new("--endpoint")
{
    Description = "gRPC endpoint (host:port) of any node.",
    DefaultValueFactory = _ => "127.0.0.1:8001",
};
Option<int> orders = new("--orders") { Description = "Number of orders to place.", DefaultValueFactory = _ => 200 };
RootCommand command = new("Sells pens, cups and a lamp in concurrent transactions.") { endpoint, orders };
command.SetAction(async (parsed, token) =>
{
    await using DynaClient client = new(parsed.GetValue(endpoint)!); // has a default
    ShopTable table = new(client);
    await table.OpenAsync(token);

    // What follows from an order is told by the table's stream: nobody has to remember to tell the warehouse.
    using CancellationTokenSource closing = CancellationTokenSource.CreateLinkedTokenSource(token);
    int packed = 0;
    StreamConsumer warehouse = new(
        client,
        new StreamConsumerOptions { Table = ShopTable.Name, Application = "warehouse-" + Guid.NewGuid().ToString("N") },
        (batch, _) =>
        {
            foreach (StreamRecord record in batch.Records.Where(static one => ShopTable.IsNewOrder(one)))
            {
                Interlocked.Increment(ref packed); // shards are read concurrently
                AttributeMap order = record.NewImage;
                Console.WriteLine($"  packed: {order["product"].S} for customer {order["customer"].N}");
            }

            return Task.CompletedTask;
        });
    Task packing = warehouse.RunAsync(closing.Token);

    Checkout checkout = new(client);
    string[] outcomes = await Task.WhenAll(Enumerable.Range(0, parsed.GetValue(orders)).Select(
        number => checkout.OrderAsync(number, token)));
    while (Volatile.Read(ref packed) < outcomes.Count(static outcome => outcome == Checkout.Done))
    {
        await await Task.WhenAny(packing, Task.Delay(100, token)); // throws if the consumer has failed
    }

    await closing.CancelAsync();
    await packing.ContinueWith(static _ => { }, TaskScheduler.Default); // it ends by being cancelled
    foreach (IGrouping<string, string> outcome in outcomes.GroupBy(static outcome => outcome))
    {
        Console.WriteLine($"{outcome.Count(),5} × {outcome.Key}");
    }

    Console.WriteLine(await table.CloseAsync(token));
    return 0;
});
return await command.Parse(args).InvokeAsync();
