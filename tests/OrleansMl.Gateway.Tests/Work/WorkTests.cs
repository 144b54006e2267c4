using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Tests.Operations;

namespace OrleansMl.Gateway.Tests.Work;

public sealed class WorkTests(GatewayCluster cluster)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_task_of_a_registered_type_is_submitted_and_awaited_and_its_file_is_fetched()
    {
        await using var gateway = await TestGateway.StartAsync(cluster);

        var work = await SubmitAsync(
            gateway,
            "sum?workId=w-sum&priority=-7&keepSeconds=60&accelerator=cpu&slots=2",
            "numbers: [1, 2, 39]"
        );
        while (work.Phase is WorkPhase.Running)
            work = await gateway.GetAsync<WorkSnapshot>($"/api/v1/work/w-sum?seen={work.Revision}");

        Assert.Equal((null, """{"sum":42}"""), (work.Error, work.Result));
        var (spec, needs) = (work.Spec, work.Spec.Needs);
        Assert.Equal(
            ("sum", -7, TimeSpan.FromMinutes(1), "local", "cpu", 2),
            (
                spec.Kind,
                spec.Priority,
                spec.KeepFor,
                spec.SubmittedBy,
                needs.Accelerator,
                needs.Slots
            )
        );
        using var file = await gateway.Http.GetAsync(
            "/api/v1/work/w-sum/files/the%20sum.txt",
            Cancel
        );
        Assert.Equal("42", await file.Content.ReadAsStringAsync(Cancel));
        Assert.Equal("the sum.txt", file.Content.Headers.ContentDisposition!.FileName);
        var missing = await gateway.RejectedAsync(
            HttpMethod.Get,
            "/api/v1/work/w-sum/files/other",
            null,
            404,
            "not_found"
        );
        Assert.Contains("Available files: the sum.txt", missing.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_task_is_cancelled_and_resumed()
    {
        await using var gateway = await TestGateway.StartAsync(cluster);
        await SubmitAsync(gateway, "sum?workId=w-stop", "numbers: []");

        await gateway.SendAsync<WorkSnapshot>(HttpMethod.Post, "/api/v1/work/w-stop/cancel");
        var ended = await gateway.GetAsync<WorkSnapshot>("/api/v1/work/w-stop?seen=0");
        var resumed = await gateway.SendAsync<WorkSnapshot>(
            HttpMethod.Post,
            "/api/v1/work/w-stop/resume"
        );

        Assert.Equal((WorkPhase.Cancelled, WorkPhase.Running), (ended.Phase, resumed.Phase));
    }

    [Theory]
    // Its documents name files of the silo: the gateway alone writes them.
    [InlineData("import", "{}", "invalid_input", "kind: expected sum, got 'import'.")]
    [InlineData("absent", "{}", "invalid_input", "kind: expected sum, got 'absent'.")]
    [InlineData("sum?slots=0", "{}", "invalid_request", "slots")]
    [InlineData("sum?workId=No!", "{}", "invalid_request", "'No!' is not a work name")]
    public async Task A_task_that_users_may_not_submit_is_rejected_with_an_explanation(
        string path,
        string document,
        string code,
        string error
    )
    {
        await using var gateway = await TestGateway.StartAsync(cluster);

        var rejection = await gateway.RejectedAsync(
            HttpMethod.Post,
            $"/api/v1/work/{path}",
            Yaml(document),
            400,
            code
        );

        Assert.Contains(error, rejection.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tasks_are_listed_by_phase_from_the_catalog_alone()
    {
        await using var gateway = await TestGateway.StartAsync(cluster);
        foreach (var phase in new[] { WorkPhase.Running, WorkPhase.Failed })
        {
            var summary = new WorkSummary
            {
                Id = $"w-{phase}",
                Kind = "import",
                Phase = phase,
            };
            await gateway.Catalog.UpsertAsync(
                new CatalogEntry(
                    CatalogKinds.Work,
                    summary.Id,
                    phase.ToString(),
                    default,
                    JsonSerializer.Serialize(summary, ContractsJson.Options)
                ),
                Cancel
            );
        }

        var page = await gateway.GetAsync<CatalogPage>("/api/v1/work?status=running,queued");

        Assert.Equal("import", Assert.Single(page.Items).Summary.GetProperty("kind").GetString());
        await gateway.RejectedAsync(HttpMethod.Get, "/api/v1/work/w-none", null, 404, "not_found");
    }

    private static Task<WorkSnapshot> SubmitAsync(TestGateway gateway, string path, string yaml) =>
        gateway.SendAsync<WorkSnapshot>(HttpMethod.Post, $"/api/v1/work/{path}", Yaml(yaml), 202);

    private static StringContent Yaml(string text) => new(text, Encoding.UTF8, "application/yaml");
}
