using System.Data.Common;
using System.IO.Pipelines;
using OrleansMl.Storage.Artifacts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tests.Operations;

public sealed class ConnectionPoolTests(PostgresServer postgres)
    : DatabaseTest(DatabaseProvider.PostgreSql, postgres)
{
    [Theory]
    [InlineData("", 10)]
    [InlineData("Maximum Pool Size=100", 100)]
    [InlineData("maxpoolsize=4", 4)]
    [InlineData("Minimum Pool Size=20", 20)]
    public async Task The_pool_is_small_unless_the_connection_string_sizes_it(
        string setting,
        int size
    )
    {
        await using var other = await TestDatabase.OpenAsync(
            DatabaseProvider.PostgreSql,
            $"Host=localhost;{setting}",
            migrate: false
        );

        Assert.Equal(size, other.Get<Database>().PoolSize);
    }

    [Fact]
    public async Task Membership_and_the_health_check_work_while_requests_hold_the_whole_pool()
    {
        var database = Db.Get<Database>();
        List<DbConnection> held = [];
        while (held.Count < database.PoolSize)
            held.Add(await database.OpenAsync(Token));
        var waiting = database.ScalarAsync("wait for a connection", "SELECT 1", Token);

        await using (
            var command = Db.Get<IOrleansDatabase>().MembershipDataSource.CreateCommand("SELECT 1")
        )
            Assert.Equal(1, await command.ExecuteScalarAsync(Token));
        Assert.Equal(
            new DatabaseStatus(true, ""),
            await Db.Get<IDatabaseHealth>().CheckAsync(Token)
        );
        Assert.False(waiting.IsCompleted);

        foreach (var connection in held)
            await connection.DisposeAsync();
        Assert.Equal(1, await waiting);
    }

    [Fact]
    public async Task Slow_uploads_leave_connections_for_other_work()
    {
        var database = Db.Get<Database>();
        using var store = new PostgreSqlArtifactStore(database, TimeProvider.System);
        var pipes = Enumerable.Range(0, database.PoolSize).Select(_ => new Pipe()).ToList();
        var uploads = pipes.ConvertAll(pipe => store.PutAsync(pipe.Reader.AsStream(), Token));

        await database.ScalarAsync("work during uploads", "SELECT 1", Token);
        Assert.DoesNotContain(uploads, upload => upload.IsCompleted);

        foreach (var pipe in pipes)
            await pipe.Writer.CompleteAsync();
        await Task.WhenAll(uploads);
    }
}
