using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Security;
using OrleansMl.Hosting.Security;
using OrleansMl.TestSupport.Security;

namespace OrleansMl.Silo.Tests.Security;

public sealed class AuditRetentionTests
{
    private const int Expired = AuditRetention.BatchSize + 1;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task All_expired_entries_are_deleted_and_the_deletion_is_audited()
    {
        var log = await RunAsync(new AuditOptions { RetentionDays = 30 });

        Assert.Equal(
            [
                ("recent", AuditOutcome.Done),
                ("rule retention", AuditOutcome.Asked),
                ("rule retention", AuditOutcome.Done),
            ],
            log.Records.Select(record => (record.Actor, record.Outcome))
        );
    }

    [Fact]
    public async Task Nothing_is_deleted_by_default() =>
        Assert.Equal(Expired + 1, (await RunAsync(new AuditOptions())).Records.Count);

    private static async Task<MemoryAuditLog> RunAsync(AuditOptions options)
    {
        var written = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddDays(-31));
        var log = new MemoryAuditLog(written);
        for (var i = 0; i < Expired; i++)
            await log.RecordAsync(new AuditEntry("old", "key.create", "key/k"), Token);
        written.Advance(TimeSpan.FromDays(2));
        await log.RecordAsync(new AuditEntry("recent", "key.create", "key/k"), Token);

        using var retention = new AuditRetention(
            log,
            TimeProvider.System,
            Options.Create(options),
            NullLogger<AuditRetention>.Instance
        );
        await retention.DeleteExpiredAsync(Token);
        return log;
    }
}
