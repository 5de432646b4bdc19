using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using DynaCluster.Cli.Security;
using DynaCluster.Processes;
using DynaCluster.Protocol.Security;
using MongoDB.Bson;
using MongoDB.Driver;

namespace DynaCluster.Bench.Production;

/// <summary>A MongoDB replica set of three members on loopback, with TLS and journaled majority writes. It has the
/// items of <see cref="OrderTable"/>, with both keys in <c>_id</c>, so that it needs no second index.</summary>
internal sealed class MongoTrio : IAsyncDisposable
{
    private const string SetName = "bench";

    private readonly RunFolder _folder;
    private readonly CertificateFolder _certificates;
    private readonly int[] _ports = FreePorts.Take(3);
    private readonly List<Process> _members = [];
    private readonly MongoClient _client;
    private readonly IMongoCollection<BsonDocument> _orders;

    private MongoTrio(RunFolder folder)
    {
        (_folder, _certificates) = (folder, new CertificateFolder(folder.Path, TimeProvider.System));
        _certificates.Create("us-east-1", ["127.0.0.1"], days: 1);
        _client = Connect(isDirect: false);
        _orders = _client.GetDatabase("shop").GetCollection<BsonDocument>(OrderTable.Name);
    }

    public TimeSpan Cpu => _members.Aggregate(TimeSpan.Zero, static (sum, one) => sum + ProcessMeter.Cpu(one.Id));

    public static async Task<MongoTrio> StartAsync()
    {
        MongoTrio trio = new(await RunFolder.CreateAsync());
        try
        {
            await trio.InitiateAsync();
            await trio._orders.InsertManyAsync(
                Enumerable.Range(OrderTable.Items, OrderTable.Items).Select(DocumentOf));
            return trio;
        }
        catch
        {
            await trio.DisposeAsync();
            throw;
        }
    }

    /// <summary>Reads go to the primary, as they do by default.</summary>
    public async Task SendAsync(OrderOperation operation, int request)
    {
        string customer = OrderTable.KeyOf(request).Customer;
        BsonDocument one = new("_id", IdOf(request));
        BsonDocument all = new("_id", new BsonDocument { ["$gt"] = customer + '/', ["$lt"] = customer + '0' });
        long count = operation switch
        {
            OrderOperation.PutItem => (await _orders.ReplaceOneAsync(
                one, DocumentOf(request), new ReplaceOptions { IsUpsert = true })).MatchedCount,
            _ => (await _orders.Find(operation == OrderOperation.Query ? all : one).ToListAsync()).Count,
        };
        if (count != (operation == OrderOperation.Query ? OrderTable.OrdersPerCustomer : 1))
        {
            throw new InvalidOperationException($"MongoDB has matched {count} documents for a {operation}.");
        }
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        foreach (Process member in _members)
        {
            member.Kill();
            await member.WaitForExitAsync();
            member.Dispose();
        }

        await _folder.DisposeAsync();
    }

    private static string IdOf(int request)
    {
        (string customer, string order) = OrderTable.KeyOf(request);
        return $"{customer}/{order}";
    }

    private static BsonDocument DocumentOf(int request) => new BsonDocument("_id", IdOf(request))
        .AddRange(OrderTable.FieldsOf(request).Select(static field => new BsonElement(field.Name, field.Text)));

    private async Task InitiateAsync()
    {
        string pair = _folder.At("member.pem");
        await File.WriteAllTextAsync(
            pair,
            await File.ReadAllTextAsync(_folder.At(CertificateFiles.CertificateName)) + '\n'
            + await File.ReadAllTextAsync(_folder.At(CertificateFiles.KeyName)));
        foreach (int port in _ports)
        {
            _members.Add(Process.Start("mongod",
            [
                "--replSet", SetName, "--bind_ip", "127.0.0.1", "--port", $"{port}", "--nounixsocket", "--quiet",
                "--dbpath", Directory.CreateDirectory(_folder.At($"{port}")).FullName,
                "--logpath", _folder.At($"{port}.log"), "--oplogSize", "1024", "--wiredTigerCacheSizeGB", "2",
                "--tlsMode", "requireTLS", "--tlsCertificateKeyFile", pair, "--tlsCAFile", _certificates.AuthorityFile,
                "--tlsAllowConnectionsWithoutCertificates",
            ]));
            _folder.NoteProcess(_members[^1].Id);
            using MongoClient member = Connect(isDirect: true);
            await member.GetDatabase("admin").RunCommandAsync<BsonDocument>(new BsonDocument("ping", 1));
        }

        BsonArray members =
            [.. _ports.Select(static (port, at) => new BsonDocument { ["_id"] = at, ["host"] = $"127.0.0.1:{port}" })];
        using MongoClient last = Connect(isDirect: true);
        await last.GetDatabase("admin").RunCommandAsync<BsonDocument>(
            new BsonDocument("replSetInitiate", new BsonDocument { ["_id"] = SetName, ["members"] = members }));
    }

    /// <param name="isDirect">Connects only to the member that was started last.</param>
    private MongoClient Connect(bool isDirect)
    {
        Authorities trusted = Authorities.Read(_certificates.AuthorityFile);
        return new MongoClient(new MongoClientSettings
        {
            Servers = [.. (isDirect ? [_ports[_members.Count - 1]] : _ports)
                .Select(static port => new MongoServerAddress("127.0.0.1", port))],
            DirectConnection = isDirect,
            ReplicaSetName = isDirect ? null : SetName,
            ServerSelectionTimeout = TimeSpan.FromMinutes(2),
            WriteConcern = WriteConcern.WMajority.With(journal: true),
            UseTls = true,
            SslSettings = new SslSettings
            {
                ServerCertificateValidationCallback = (_, shown, _, _)
                    => shown is X509Certificate2 member && trusted.Issued(member, TimeProvider.System.GetUtcNow()),
            },
        });
    }
}
