using System.Net;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Orleans;
using OrleansMl.Client;
using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Engines.Onnx.Tests.Serving;
using OrleansMl.Services.History;
using OrleansMl.Silo.Tests.Security.Projects;

namespace OrleansMl.Silo.Tests.History;

public sealed class HistoryRouteTests(ProjectSilo silo) : IClassFixture<ProjectSilo>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_caller_sees_the_history_of_its_own_models_and_projects_only()
    {
        await ServeAsync("a.own", requests: 3);
        await ServeAsync("a.second", requests: 1);
        await ServeAsync(ProjectSilo.Shared, requests: 5);
        await silo.Admin.Models.MoveAliasAsync("a.own", "staging", 1, cancellationToken: Token);
        await SampleAsync();
        using var reader = silo.ClientOf(await silo.CreateKeyAsync("a", AccessRole.Reader));
        using var limited = silo.ClientOf(
            await silo.CreateKeyAsync("a", AccessRole.Reader, "a.own")
        );

        var own = Assert.Single(await ReadAsync(reader, HistoryScope.Model, "a.own"));
        Assert.Equal(3, Requests(own));
        Assert.True(own.Find(HistoryMetrics.LatencyP99)!.Overall > 0);
        Assert.Contains(own.Marks, mark =>
            mark is { Kind: HistoryMarkKind.Version, Text: "Version 1 registered" }
        );
        Assert.Equal("Alias staging set to version 1", own.Marks[^1].Text);

        Assert.Equal(
            ["a.own", "a.second"],
            (await ReadAsync(reader, HistoryScope.Model)).Select(each => each.Name)
        );
        Assert.Equal("a", Assert.Single(await ReadAsync(reader, HistoryScope.Project)).Name);
        Assert.Equal(4, Requests(Assert.Single(await ReadAsync(reader, HistoryScope.Cluster))));
        Assert.Equal("a.own", Assert.Single(await ReadAsync(limited, HistoryScope.Model)).Name);
        Assert.Empty(Assert.Single(await ReadAsync(limited, HistoryScope.Cluster)).Series);

        await RejectedAsync(
            HttpStatusCode.Forbidden,
            reader,
            HistoryScope.Model,
            ProjectSilo.Shared
        );
        await RejectedAsync(HttpStatusCode.Forbidden, reader, HistoryScope.Inputs, "b.absent");
        await RejectedAsync(HttpStatusCode.Forbidden, reader, HistoryScope.Project, "b");
        await RejectedAsync(HttpStatusCode.Forbidden, limited, HistoryScope.Model, "a.second");
        await RejectedAsync(HttpStatusCode.Forbidden, limited, HistoryScope.Project, "a");
        await RejectedAsync(HttpStatusCode.BadRequest, reader, HistoryScope.Model, "No Name");
    }

    [Fact]
    public async Task A_model_and_a_project_do_not_inherit_the_history_of_deleted_ones()
    {
        await silo.Admin.Projects.CreateAsync(new ProjectRequest { Name = "c" }, Token);
        await ServeAsync("c.x", requests: 4);
        await silo.Admin.Models.MoveAliasAsync("c.x", "former", 1, cancellationToken: Token);
        await SampleAsync();
        Assert.Equal(
            4,
            Requests(
                (await ReadAsync(silo.Admin, HistoryScope.Model)).Single(each => each.Name == "c.x")
            )
        );
        Assert.Equal(4, Requests((await ReadAsync(silo.Admin, HistoryScope.Project, "c"))[0]));

        await silo.Admin.Deletion.DeleteAsync(
            new("model", "c.x"),
            new() { Force = true, Purge = true },
            Token
        );
        await RejectedAsync(HttpStatusCode.NotFound, silo.Admin, HistoryScope.Model, "c.x");
        await silo.Admin.Projects.DeleteAsync("c", Token);
        await silo.Admin.Projects.CreateAsync(new ProjectRequest { Name = "c" }, Token);
        await ServeAsync("c.x", requests: 0);

        Assert.DoesNotContain(await ReadAsync(silo.Admin, HistoryScope.Model), each =>
            each.Name == "c.x"
        );
        Assert.Equal(0, Requests((await ReadAsync(silo.Admin, HistoryScope.Project, "c"))[0]));
        var successor = (await ReadAsync(silo.Admin, HistoryScope.Model, "c.x"))[0];
        Assert.Equal(0, Requests(successor));
        Assert.DoesNotContain(successor.Marks, mark =>
            mark.Text.Contains("former", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task A_silo_records_its_resources_and_the_queue()
    {
        await SampleAsync();

        var resources = Assert.Single(await ReadAsync(silo.Admin, HistoryScope.Silo));
        Assert.InRange(resources.Find(HistoryMetrics.Memory)!.Latest!.Value, 1e-6, 1);
        Assert.InRange(resources.Find(HistoryMetrics.Disk)!.Latest!.Value, 0, 1);
        Assert.Equal(
            0,
            (await ReadAsync(silo.Admin, HistoryScope.Cluster))[0]
                .Find(HistoryMetrics.QueuedTasks)!
                .Latest
        );
    }

    private static double? Requests(MetricHistory history) =>
        history.Find(HistoryMetrics.Requests)?.Overall;

    private static Task<IReadOnlyList<MetricHistory>> ReadAsync(
        OrleansMlClient client,
        HistoryScope scope,
        string? name = null
    ) => client.HistoryAsync(scope, name, HistoryRange.Day, Token);

    private static async Task RejectedAsync(
        HttpStatusCode status,
        OrleansMlClient client,
        HistoryScope scope,
        string name
    ) =>
        Assert.Equal(
            status,
            (
                await Assert.ThrowsAsync<OrleansMlException>(() => ReadAsync(client, scope, name))
            ).Status
        );

    private Task SampleAsync() =>
        silo.Silo.Services.GetRequiredService<HistorySampler>().SampleAsync(Token);

    private async Task ServeAsync(string model, int requests)
    {
        var graph = OnnxBytes.Graph([
            OnnxBytes.Node("Identity", ["x"], ["y"]),
            OnnxBytes.Input("x", 1, ["n"]),
            OnnxBytes.Output("y", 1, ["n"]),
        ]);
        await PostAsync($"/api/v1/models/{model}/import", OnnxBytes.Model(graph));
        for (var i = 0; i < requests; i++)
            await PostAsync(
                $"/v2/models/{model}/infer",
                Encoding.UTF8.GetBytes(
                    """{"inputs":[{"name":"x","datatype":"FP32","shape":[1],"data":[1]}]}"""
                )
            );
    }

    private async Task PostAsync(string path, byte[] body)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(silo.Silo.Http, path));
        request.Headers.Authorization = new("Bearer", ProjectSilo.Root);
        request.Content = new ByteArrayContent(body);
        using var response = await silo.Http.SendAsync(request, Token);
        response.EnsureSuccessStatusCode();
    }
}
