using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tests.Operations;

/// <summary>Counts the statements that every silo repeats while it is idle.</summary>
public sealed class IdleStatementTests(PostgresServer postgres)
    : DatabaseTest(DatabaseProvider.PostgreSql, postgres)
{
    [Fact]
    public async Task A_probe_of_the_database_takes_one_statement()
    {
        await using var silo = Db.BuildSilo(1);
        var fence = silo.GetRequiredService<ISiloFence>();

        Assert.Equal(1, await CountAsync(() => fence.ProbeAsync(Token)));
    }

    [Fact]
    public async Task Finding_no_consumer_groups_takes_one_statement() =>
        Assert.Equal(1, await CountAsync(() => Get<IConsumerGroups>().ListAsync(null, Token)));

    private static async Task<int> CountAsync(Func<Task> operation)
    {
        // The first call opens a connection.
        await operation();
        using var test = new Activity("idle").Start();
        var statements = 0;
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Npgsql",
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = statement =>
                Interlocked.Add(ref statements, statement.Parent == test ? 1 : 0),
        };
        ActivitySource.AddActivityListener(listener);
        await operation();
        return statements;
    }
}
