using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Engines.Onnx.Tests.Serving;

namespace OrleansMl.Silo.Tests.Security.Projects;

public sealed class ProjectVisibilityTests(ProjectSilo silo) : IClassFixture<ProjectSilo>
{
    private const string Request =
        """{"inputs":[{"name":"x","datatype":"FP32","shape":[1],"data":[1]}]}""";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(AccessRole.Predictor, false)]
    [InlineData(AccessRole.Trainer, true)]
    public async Task Only_a_key_that_may_train_can_hide_rows_from_monitoring(
        AccessRole role,
        bool isUnmonitored
    )
    {
        await ImportAsync("b.scored");
        var key = await silo.CreateKeyAsync("b", role);
        silo.Observer.Calls.Clear();

        var (status, text) = await SendAsync(
            key,
            "POST /api/v1/models/b.scored/predict/file?name=rows.csv&unmonitored=true",
            "x\n1.5\n"
        );

        Assert.True(status == 200, text);
        Assert.Equal(isUnmonitored, silo.Observer.Calls["b.scored"].IsUnmonitored);
    }

    [Fact]
    public async Task Listings_show_own_and_shared_resources_until_the_share_is_revoked()
    {
        foreach (var model in new[] { "a.one", "b.secret", "a.two", "b.lent", "ab.secret" })
            await ImportAsync(model);
        await SendAsync(ProjectSilo.Root, "PUT /api/v1/topics/b.secret", "{}");
        var share = new ProjectShare
        {
            Kind = ResourceKind.Model,
            Name = "b.lent",
            With = "a",
        };
        await silo.Admin.Projects.ShareAsync(share, Token);
        var key = await silo.CreateKeyAsync("a", AccessRole.Admin);

        var first = await SendAsync(key, "GET /api/v1/models?limit=2");
        var second = await SendAsync(key, "GET /api/v1/models?limit=2&offset=2");
        Assert.Equal(["b.lent", "a.two", "a.one"], [.. Keys(first.Text), .. Keys(second.Text)]);
        Assert.Equal(["b.lent", "a.two", "a.one"], await ListByGrainAsync(key, CatalogKind.Models));
        Assert.Equal(
            ["b.lent@1", "a.two@1", "a.one@1"],
            await ListByGrainAsync(key, CatalogKind.ModelVersions)
        );
        var limited = await silo.CreateKeyAsync("a", AccessRole.Reader, "a.one");
        await Assert.ThrowsAsync<AccessRefusedException>(() =>
            ListByGrainAsync(limited, CatalogKind.ModelVersions)
        );
        foreach (
            var route in new[]
            {
                "POST /v2/repository/index",
                "GET /v2/models/stats",
                "GET /metrics",
                "GET /api/v1/audit",
            }
        )
        {
            var (_, text) = await SendAsync(key, route, "{}");
            Assert.Contains("a.one", text, StringComparison.Ordinal);
            Assert.DoesNotContain("secret", text, StringComparison.Ordinal);
        }
        Assert.DoesNotContain(
            "secret",
            (await SendAsync(key, "GET /api/v1/topics")).Text,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "\"models\":3",
            (await SendAsync(key, "GET /api/v1/status")).Text,
            StringComparison.Ordinal
        );

        var defaultReader = await silo.CreateKeyAsync("default", AccessRole.Reader);
        Assert.Equal(
            ["ab.secret"],
            Keys((await SendAsync(defaultReader, "GET /api/v1/models")).Text)
        );

        var version = await SendAsync(key, "GET /api/v1/models/b.lent/versions/1");
        var file = $"GET /api/v1/artifacts/{JsonElement.Parse(version.Text).GetProperty("onnx")}";
        Assert.Equal(200, (await SendAsync(key, file)).Status);
        Assert.Equal(200, (await SendAsync(key, "POST /v2/models/b.lent/infer", Request)).Status);

        await silo.Admin.Projects.UnshareAsync(share, Token);
        Assert.Equal(404, (await SendAsync(key, file)).Status);
        Assert.Equal(403, (await SendAsync(key, "POST /v2/models/b.lent/infer", Request)).Status);

        Assert.Equal(
            409,
            (await SendAsync(ProjectSilo.Root, "POST /api/v1/projects", """{"name":"ab"}""")).Status
        );
        Assert.Contains(
            "not empty",
            (await SendAsync(ProjectSilo.Root, "DELETE /api/v1/projects/b")).Text,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_name_without_the_prefix_gets_the_name_to_use()
    {
        var key = await silo.CreateKeyAsync("a", AccessRole.Reader);

        var (status, text) = await SendAsync(key, "GET /api/v1/datasets/orders");

        Assert.Equal(403, status);
        Assert.Contains("a.orders", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"name":"a.k","roles":[],"projectRoles":{"a":["admin"]}}""", 201)]
    [InlineData("""{"name":"root","roles":[],"projectRoles":{"a":["reader"]}}""", 403)]
    [InlineData("""{"name":"a.l","roles":["admin"]}""", 403)]
    [InlineData("""{"name":"a.m","roles":["reader"]}""", 403)]
    [InlineData("""{"name":"a.n","roles":[],"projectRoles":{"*":["reader"]}}""", 403)]
    public async Task A_project_administrator_creates_keys_only_for_its_project(
        string body,
        int status
    )
    {
        var key = await silo.CreateKeyAsync("a", AccessRole.Admin);

        Assert.Equal(status, (await SendAsync(key, "POST /api/v1/keys", body)).Status);
    }

    [Fact]
    public async Task Keys_and_devices_of_another_project_are_not_found()
    {
        var own = await silo.CreateKeyAsync("a", AccessRole.Admin);
        var other = await silo.CreateKeyAsync("b", AccessRole.Admin);
        var id = other.Split('_')[1];
        await SendAsync(other, "POST /api/v1/federated/devices", """{"count":1}""");

        Assert.DoesNotContain(
            id,
            (await SendAsync(own, "GET /api/v1/keys")).Text,
            StringComparison.Ordinal
        );
        Assert.Equal(404, (await SendAsync(own, $"POST /api/v1/keys/{id}/rotate", "{}")).Status);
        Assert.Equal(404, (await SendAsync(own, "POST /api/v1/federated/devices/1/block")).Status);
        Assert.Equal(200, (await SendAsync(other, "GET /api/v1/federated/devices/1")).Status);
        Assert.Equal(
            403,
            (await SendAsync(own, "POST /api/v1/cluster-tokens", """{"project":"b"}""")).Status
        );
    }

    [Fact]
    public void Allowing_a_prediction_on_a_shared_model_allocates_nothing()
    {
        var policy = silo.Silo.Services.GetRequiredService<AccessPolicy>();
        var caller = AccessGrant.FromRoles("app", ["a:predictor"], new ModelPatterns(["b.shared"]));
        var rule = new AccessRule(
            Permission.Predict,
            AccessTarget.Resource,
            ResourceKind.Model,
            ClientScope.Key,
            OwnerOnly: false
        );
        Assert.Null(policy.Denial(caller, rule, ProjectSilo.Shared));

        var before = GC.GetAllocatedBytesForCurrentThread();
        policy.Denial(caller, rule, ProjectSilo.Shared);

        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
    }

    private static IEnumerable<string> Keys(string page) =>
        JsonElement
            .Parse(page)
            .GetProperty("items")
            .EnumerateArray()
            .Select(item => item.GetProperty("key").GetString()!);

    // The output's name makes each model's file unique.
    private async Task ImportAsync(string model)
    {
        var output = $"out_{model.Replace('.', '_')}";
        using var request = new HttpRequestMessage(
            HttpMethod.Post,
            new Uri(silo.Silo.Http, $"/api/v1/models/{model}/import")
        );
        request.Headers.Authorization = new("Bearer", ProjectSilo.Root);
        request.Content = new ByteArrayContent(
            OnnxBytes.Model(
                OnnxBytes.Graph([
                    OnnxBytes.Node("Identity", ["x"], [output]),
                    OnnxBytes.Input("x", 1, ["n"]),
                    OnnxBytes.Output(output, 1, ["n"]),
                ])
            )
        );
        using var response = await silo.Http.SendAsync(request, Token);
        response.EnsureSuccessStatusCode();
        Assert.Equal(
            200,
            (await SendAsync(ProjectSilo.Root, $"POST /v2/models/{model}/infer", Request)).Status
        );
    }

    private async Task<(int Status, string Text)> SendAsync(
        string key,
        string route,
        string? body = null
    )
    {
        var parts = route.Split(' ');
        using var request = new HttpRequestMessage(
            new HttpMethod(parts[0]),
            new Uri(silo.Silo.Http, parts[1])
        );
        request.Headers.Authorization = new("Bearer", key);
        if (body is not null && parts[0] != "GET")
            request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        using var response = await silo.Http.SendAsync(request, Token);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync(Token));
    }

    private async Task<IEnumerable<string>> ListByGrainAsync(string key, CatalogKind kind)
    {
        using var client = silo.ClientOf(key);
        var issued = await client.Tokens.IssueAsync(new ClusterTokenRequest(), Token);
        RequestContext.Set(GrainCallHeaders.Token, issued.Token);

        var page = await silo
            .Grains.GetGrain<ICatalogGrain>(ICatalogGrain.Key)
            .ListAsync(new() { Kind = kind }, Token);
        return page.Items.Select(item => item.Key);
    }
}
