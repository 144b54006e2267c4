using Npgsql;
using OrleansMl.Client;

namespace OrleansMl.Cluster.Tests.Operations;

[Trait("category", "cluster")]
public sealed class DuplicateActivationTests(ClusterFixture cluster)
{
    private const string Row =
        $"GrainTypeString = 'model' AND GrainIdExtensionString = '{ClusterFixture.Model}'";

    // Orleans creates a duplicate only by a race, so the test writes what the second activation would have written.
    [Fact]
    public async Task An_activation_does_not_serve_a_state_that_its_duplicate_has_replaced()
    {
        var token = TestContext.Current.CancellationToken;
        var models = cluster.Client.Models;
        await using var database = NpgsqlDataSource.Create(cluster.Script.ConnectionString());
        await cluster.Script.RunAsync("drain", "silo-3");
        await models.MoveAliasAsync(
            ClusterFixture.Model,
            "duplicated",
            cluster.UndisturbedVersion,
            cancellationToken: token
        );
        await using var read = database.CreateCommand(
            $"SELECT PayloadBinary FROM OrleansStorage WHERE {Row}"
        );
        var withAlias = await read.ExecuteScalarAsync(token);
        await models.RemoveAliasAsync(ClusterFixture.Model, "duplicated", cancellationToken: token);

        await using var replace = database.CreateCommand(
            $"UPDATE OrleansStorage SET PayloadBinary = $1, Version = Version + 2 WHERE {Row}"
        );
        replace.Parameters.Add(new NpgsqlParameter { Value = withAlias });
        Assert.Equal(1, await replace.ExecuteNonQueryAsync(token));
        await cluster.Script.RunAsync("start", "silo-3");

        // The silo repeats the call that the duplicate rejects.
        using var impatient = new OrleansMlClient(
            new OrleansMlClientOptions
            {
                Endpoints = [cluster.Script.Url("silo-1")],
                MaxRetries = 0,
            }
        );
        var model = await impatient.Models.GetAsync(ClusterFixture.Model, token);
        Assert.Contains("duplicated", model.Aliases.Keys);
        await models.RemoveAliasAsync(ClusterFixture.Model, "duplicated", cancellationToken: token);
    }
}
