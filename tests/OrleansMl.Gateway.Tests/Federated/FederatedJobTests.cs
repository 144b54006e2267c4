using System.Text;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Tests.Operations;

namespace OrleansMl.Gateway.Tests.Federated;

public sealed class FederatedJobTests(GatewayCluster cluster)
{
    private const string Jobs = "/api/v1/federated/jobs";

    private static string Yaml(string name, int rounds = 3) =>
        $"name: {name}\nmodel: {{start: {name}-model}}\nstop: {{rounds: {rounds}}}\n";

    private static StringContent Body(string yaml) => new(yaml, Encoding.UTF8, "application/yaml");

    private Task<FederatedJobSnapshot> SubmitAsync(TestGateway gateway, string name)
    {
        cluster.World.AddModel($"{name}-model");
        return gateway.SendAsync<FederatedJobSnapshot>(
            HttpMethod.Post,
            Jobs,
            Body(Yaml(name)),
            202
        );
    }

    [Fact]
    public async Task A_submitted_job_names_the_version_that_it_starts_from()
    {
        await using var gateway = await TestGateway.StartAsync(cluster);

        var job = await SubmitAsync(gateway, "fl-submit");
        var again = await gateway.SendAsync<FederatedJobSnapshot>(
            HttpMethod.Post,
            Jobs,
            TestGateway.Json(new { config = Yaml("fl-submit") }),
            202
        );
        var shown = await gateway.GetAsync<FederatedJobSnapshot>($"{Jobs}/fl-submit");

        Assert.Equal(new ModelVersionId("fl-submit-model", 1), job.Spec.Model.Start);
        Assert.Equal(("local", 3), (job.Spec.SubmittedBy, job.Spec.Stop.Rounds));
        Assert.Equal(job.Revision, again.Revision);
        Assert.Equal(job.Revision, shown.Revision);
        Assert.Equal(Yaml("fl-submit"), shown.Spec.Config);
    }

    [Fact]
    public async Task A_job_is_masked_unless_it_is_simulated_and_then_cannot_be_used_for_real_devices()
    {
        await using var gateway = await TestGateway.StartAsync(cluster);
        cluster.World.AddModel("fl-trial-model");

        var real = await SubmitAsync(gateway, "fl-real");
        var simulated = await gateway.SendAsync<FederatedJobSnapshot>(
            HttpMethod.Post,
            $"{Jobs}?simulated=true",
            Body(Yaml("fl-trial")),
            202
        );

        Assert.NotNull(real.Spec.Secure);
        Assert.Null(simulated.Spec.Secure);
        await gateway.RejectedAsync(HttpMethod.Post, Jobs, Body(Yaml("fl-trial")), 409, "conflict");
    }

    [Fact]
    public async Task A_job_that_can_not_be_run_is_rejected_with_every_error()
    {
        await using var gateway = await TestGateway.StartAsync(cluster);

        var error = await gateway.RejectedAsync(
            HttpMethod.Post,
            Jobs,
            Body("name: fl-wrong\nmodel: {start: m}\nstop: {rounds: -1}\ncohort: {size: none}\n"),
            400,
            "invalid_config"
        );
        await gateway.RejectedAsync(
            HttpMethod.Post,
            "/api/v1/federated/check",
            Body(Yaml("fl-nowhere")),
            404,
            "not_found"
        );

        Assert.Equal([3, 4], error.Details!.Select(detail => detail.Line));
        await gateway.RejectedAsync(HttpMethod.Get, $"{Jobs}/fl-wrong", null, 404, "not_found");
    }

    [Theory]
    [InlineData("jobs", "agee", "'age'")]
    [InlineData("check", "agee", "'age'")]
    [InlineData("jobs", "age", null)]
    public async Task The_configuration_of_the_first_weights_is_planned_with_the_job(
        string route,
        string column,
        string? nearest
    )
    {
        await using var gateway = await TestGateway.StartAsync(cluster);
        cluster.World.AddDataset("fl-data");
        using var body = Body(
            $$"""
            name: fl-config
            stop: { rounds: 3 }
            model:
              config: |
                model: fl-made
                dataset: fl-data
                input_features: [{ name: {{column}}, type: number }]
                output_features: [{ name: spent, type: number }]
            """
        );
        var path = $"/api/v1/federated/{route}";

        if (nearest is null)
        {
            await gateway.SendAsync<FederatedJobSnapshot>(HttpMethod.Post, path, body, 202);
            return;
        }
        var error = await gateway.RejectedAsync(HttpMethod.Post, path, body, 400, "invalid_config");

        var detail = Assert.Single(error.Details!);
        Assert.Equal(4, detail.Line);
        Assert.Contains("model.config: line 3", detail.Message, StringComparison.Ordinal);
        Assert.Contains(column, detail.Message, StringComparison.Ordinal);
        Assert.Contains(nearest, detail.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_job_pauses_resumes_changes_and_ends()
    {
        await using var gateway = await TestGateway.StartAsync(cluster);
        var job = await SubmitAsync(gateway, "fl-commands");

        var paused = await CommandAsync("pause");
        var resumed = await CommandAsync("resume");
        using var stale = Body(Yaml("fl-commands", 9));
        var changed = await gateway.SendAsync<FederatedJobSnapshot>(
            HttpMethod.Put,
            $"{Jobs}/fl-commands",
            stale
        );
        gateway.Http.DefaultRequestHeaders.TryAddWithoutValidation(
            "If-Match",
            $"\"{job.Revision}\""
        );
        await gateway.RejectedAsync(
            HttpMethod.Put,
            $"{Jobs}/fl-commands",
            Body(Yaml("fl-commands", 10)),
            409,
            "conflict"
        );
        var cancelled = await CommandAsync("cancel");

        Assert.Equal(FederatedJobPhase.Paused, paused.Phase);
        Assert.Equal(FederatedJobPhase.Running, resumed.Phase);
        Assert.Equal(9, changed.Spec.Stop.Rounds);
        Assert.Equal(FederatedJobPhase.Cancelled, cancelled.Phase);
        var rounds = await gateway.GetAsync<List<RoundRecord>>(
            $"{Jobs}/fl-commands/rounds?from=2&limit=5"
        );
        Assert.Equal([2, 3], rounds.Select(round => round.Round));

        Task<FederatedJobSnapshot> CommandAsync(string command) =>
            gateway.SendAsync<FederatedJobSnapshot>(
                HttpMethod.Post,
                $"{Jobs}/fl-commands/{command}"
            );
    }

    [Fact]
    public async Task A_jobs_changes_are_followed_to_its_end()
    {
        await using var gateway = await TestGateway.StartAsync(cluster);
        await SubmitAsync(gateway, "fl-events");
        using var response = await gateway.Http.GetAsync(
            $"{Jobs}/fl-events/events",
            HttpCompletionOption.ResponseHeadersRead,
            TestContext.Current.CancellationToken
        );
        await using var events = await EventReader.OpenAsync(response);

        var first = await events.NextAsync();
        await gateway.SendAsync<FederatedJobSnapshot>(HttpMethod.Post, $"{Jobs}/fl-events/cancel");
        var second = await events.NextAsync();
        var last = await events.NextAsync();

        Assert.Equal(("update", "preparing"), (first!.Name, Phase(first)));
        Assert.Equal(("update", "cancelled"), (second!.Name, Phase(second)));
        Assert.Equal("end", last!.Name);
        Assert.Null(await events.NextAsync());

        static string? Phase(ReadEvent read) => read.Data.GetProperty("phase").GetString();
    }

    [Fact]
    public async Task Jobs_are_listed_from_the_catalog()
    {
        await using var gateway = await TestGateway.StartAsync(cluster);
        await gateway.Catalog.UpsertAsync(
            new CatalogEntry(
                CatalogKinds.FederatedJob,
                "fl-listed",
                nameof(FederatedJobPhase.Running),
                DateTimeOffset.UnixEpoch,
                """{"name":"fl-listed"}"""
            ),
            TestContext.Current.CancellationToken
        );

        var running = await gateway.GetAsync<Contracts.Operations.CatalogPage>(
            $"{Jobs}?status=running"
        );
        var paused = await gateway.GetAsync<Contracts.Operations.CatalogPage>(
            $"{Jobs}?status=paused"
        );

        Assert.Equal("fl-listed", Assert.Single(running.Items).Key);
        Assert.Empty(paused.Items);
        await gateway.RejectedAsync(
            HttpMethod.Get,
            $"{Jobs}?status=asleep",
            null,
            400,
            "invalid_request"
        );
    }
}
