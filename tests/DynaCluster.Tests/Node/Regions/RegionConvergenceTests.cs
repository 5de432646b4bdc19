using CsCheck;
using DynaCluster.Model.Time;
using DynaCluster.Node.Regions;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Tests.Node.Items;
using DynaCluster.Tests.Node.Sequencing;

namespace DynaCluster.Tests.Node.Regions;

/// <summary>
/// Regions that write the same few keys, while what they send each other is lost, late, doubled and overtaken, end with
/// the same items: of each key the version with the highest stamp, whatever was purged meanwhile.
/// </summary>
public sealed class RegionConvergenceTests
{
    private const int Steps = 250;
    private const int Keys = 5;

    /// <summary>Deliveries do not live as long as tombstones are kept beyond their need.</summary>
    private static readonly TimeSpan s_deliveryLife = SequencerBed.TombstoneHold / 2;

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void Hazard10_Two_regions_end_equal_with_the_latest_versions()
        => Gen.Int[0, 1_000_000].Sample(seed => Run(seed, joins: false), iter: 100);

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void Hazard10_Three_regions_end_equal_though_one_joins_while_the_others_write()
        => Gen.Int[0, 1_000_000].Sample(seed => Run(seed, joins: true), iter: 100);

    private static void Run(int seed, bool joins)
        => RegionsBed.Run(seed, TimeSpan.FromSeconds(2), regions: 2, async bed =>
        {
            var run = new Traffic(bed, new Random(seed));
            for (int step = 0; step < Steps; step++)
            {
                await run.StepAsync();
                if (joins && step == Steps / 3)
                {
                    await run.JoinAsync(3);
                }
            }

            await run.EndAsync();
            foreach (uint region in bed.Regions)
            {
                Assert.Equal(run.Expected, bed.Items(region).Split(' ').Order(StringComparer.Ordinal));
            }
        });

    /// <summary>What clients, replicators and the network do.</summary>
    private sealed class Traffic(RegionsBed bed, Random random)
    {
        private readonly List<Delivery> _underway = [];
        private readonly Dictionary<(uint From, uint To), ShippingPlace> _confirmed = [];
        private readonly SortedDictionary<string, (VersionStamp Stamp, string Text)> _latest = [];
        private uint _joining;
        private long _value;

        /// <summary>The items that the latest versions are.</summary>
        public IEnumerable<string> Expected => _latest.Values.Select(static version => version.Text)
            .Where(static text => text.Contains('=', StringComparison.Ordinal)).DefaultIfEmpty("")
            .Order(StringComparer.Ordinal);

        public Task StepAsync() => random.Next(15) switch
        {
            < 4 => WriteAsync(Any()),
            4 => ExpireAsync(Any()),
            < 8 => AskAsync(Any()),
            < 11 => DeliverAsync(),
            11 => PurgeAsync(),
            12 => PassAsync(),
            13 => DetachAsync(Any()),
            _ => ChangeLeaderAsync(Any()),
        };

        public async Task JoinAsync(uint region)
        {
            _joining = region;
            await bed.JoinAsync(region, seed: 1);
        }

        public async Task EndAsync()
        {
            _underway.Clear();
            await bed.DrainAllAsync();
        }

        private uint Any()
        {
            uint[] regions = [.. bed.Regions];
            return regions[random.Next(regions.Length)];
        }

        private async Task WriteAsync(uint region)
        {
            if (region == _joining)
            {
                return; // it refuses requests until everything is there
            }

            string key = $"k{random.Next(Keys)}";
            await (random.Next(4) switch
            {
                0 => bed[region].DeleteAsync(NodeItems.Key(key)),
                1 => bed[region].PutAsync(NodeItems.Map(("pk", key), ("v", ++_value), ("expires", bed.Expired))),
                2 => bed[region].PutAsync(NodeItems.Item(key, 0)), // often the same again
                _ => bed[region].PutAsync(NodeItems.Item(key, ++_value)),
            });
            Note(region);
        }

        private async Task ExpireAsync(uint region)
        {
            await bed.ExpireAsync(region);
            Note(region);
        }

        /// <summary>Whatever is here was written somewhere: of all these the one with the highest stamp wins.</summary>
        private void Note(uint region)
        {
            foreach (string version in $"{bed.Items(region)} {bed.Tombstones(region)}".Split(
                ' ', StringSplitOptions.RemoveEmptyEntries))
            {
                string[] parts = version.Split('=', '@');
                string[] stamp = parts[^1].Split('.');
                var made = new VersionStamp(
                    ulong.Parse(stamp[0], provider: null), uint.Parse(stamp[1], provider: null));
                if (made > _latest.GetValueOrDefault(parts[0]).Stamp)
                {
                    _latest[parts[0]] = (made, version);
                }
            }
        }

        private async Task AskAsync(uint from)
        {
            uint to = Any();
            if (to == from)
            {
                return;
            }

            uint bytes = (uint)random.Next(1, 200);
            ShipmentResponse shipment = await bed.ShipAsync(
                from, to, _confirmed.GetValueOrDefault((from, to)), request => request.MaxBytes = bytes);
            _underway.Add(new Delivery(from, to, shipment, bed.Time.GetUtcNow()));
            if (_joining != 0 && await IsCopiedAsync())
            {
                await bed.ActivateAsync(_joining);
                _joining = 0;
            }
        }

        private async Task<bool> IsCopiedAsync()
        {
            foreach (uint from in bed.Regions.Where(from => from != _joining))
            {
                if (!(await StatesAsync(from)).Single(state => state.Region == _joining).Place.Copied)
                {
                    return false;
                }
            }

            return true;
        }

        /// <summary>One that is underway arrives, perhaps not for the last time; perhaps nobody learns of it.</summary>
        private async Task DeliverAsync()
        {
            _underway.RemoveAll(delivery => bed.Time.GetUtcNow() - delivery.SentAt > s_deliveryLife);
            if (_underway.Count == 0)
            {
                return;
            }

            int at = random.Next(_underway.Count);
            Delivery delivery = _underway[at];
            if (random.Next(3) > 0)
            {
                _underway.RemoveAt(at);
            }

            if (random.Next(6) > 0)
            {
                Assert.Null((await bed.DeliverAsync(delivery.To, delivery.Shipment.Changes)).Error);
                if (random.Next(4) > 0)
                {
                    _confirmed[(delivery.From, delivery.To)] = delivery.Shipment.Next;
                }
            }
        }

        private async Task PurgeAsync()
        {
            ulong horizon = ulong.MaxValue;
            foreach (uint region in bed.Regions)
            {
                horizon = (await StatesAsync(region)).Select(static state => state.Floor).Append(horizon).Min();
            }

            foreach (uint region in bed.Regions)
            {
                uint other = bed.Regions.First(other => other != region);
                await bed.ShipAsync(region, other, change: request => request.PurgeHorizon = horizon);
                await bed[region].Regions.KeepAsync(CancellationToken.None);
            }
        }

        /// <summary>One of the others is taken for too far behind, and gets everything anew.</summary>
        private async Task DetachAsync(uint region)
        {
            IReadOnlyList<ShippingState> states = await StatesAsync(region);
            ShippingState state = states[random.Next(states.Count)];
            TableDefinition table = bed[region].Definition;
            await bed[region].Sequencer.SubmitAsync(new DetachWrite(
                new TableVersion(table.Id, table.Version), state.Region, state.Place.Begun));
        }

        private Task PassAsync() => bed[1].PassAsync(TimeSpan.FromSeconds(random.Next(1, 40)));

        private async Task ChangeLeaderAsync(uint region)
        {
            bed[region].Log.Depose();
            await bed[region].LeadAsync();
        }

        private async Task<IReadOnlyList<ShippingState>> StatesAsync(uint region) => (await bed.AskAsync(
            region, new ReplicationRequest { Status = new ShippingStatusRequest() })).Status.States;

        private sealed record Delivery(uint From, uint To, ShipmentResponse Shipment, DateTimeOffset SentAt);
    }
}
