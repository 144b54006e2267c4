using System.Reflection;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Security.Tasks;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Limits;
using OrleansMl.Services.Operations;

namespace OrleansMl.Silo.Tests.Security.Projects;

public sealed class AccessMatrixTests(ProjectSilo silo) : IClassFixture<ProjectSilo>
{
    /// <summary>The prefixes of routes that need no key, or that authenticate devices and silos themselves.</summary>
    private static readonly string[] OpenRoutes =
    [
        "/health/",
        "/v2/health/",
        "/openapi/",
        "/docs",
        "/proto/",
        "/fl/v1/",
        "/internal/",
        "/grpc.health.",
        "/oml.federated.",
        "/inference.GRPCInferenceService/ServerLive",
        "/inference.GRPCInferenceService/ServerReady",
    ];

    private IEnumerable<RouteEndpoint> Routes => silo.Silo.Services.AllRoutes();

    [Fact]
    public void The_table_lists_every_route_and_every_grain_method_that_clients_can_call()
    {
        var routes = Routes
            .Where(route => !IsConsole(route) && !IsOpen(route))
            .Select(route =>
                $"{route.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods[0] ?? "GET"} {PathOf(route)}"
            );
        var methods = EntranceCaller
            .GrainMethods.Where(method => AccessOf(method.Value)?.Any != Permission.None)
            .Select(method => method.Key);
        var actual = routes.Concat(methods).ToList();
        var listed = AccessTable.Entrances.Select(entrance => entrance.Name).ToList();

        AssertNone([
            .. actual.Except(listed).Select(name => $"add to AccessTable: {name}"),
            .. listed.Except(actual).Select(name => $"remove from AccessTable: {name}"),
        ]);
    }

    [Fact]
    public void Every_route_and_console_page_declares_its_permission_and_its_project() =>
        AssertNone(Routes.Where(route => !HasRule(route)).Select(PathOf));

    [Theory]
    [InlineData(AccessRole.Reader)]
    [InlineData(AccessRole.Predictor)]
    [InlineData(AccessRole.Trainer)]
    [InlineData(AccessRole.Operator)]
    [InlineData(AccessRole.Admin)]
    public async Task Every_entry_point_follows_the_table_for_own_other_and_shared_resources(
        AccessRole role
    )
    {
        var caller = await EntranceCaller.CreateAsync(silo, await silo.CreateKeyAsync("a", role));
        List<string> wrong = [];

        foreach (var entrance in AccessTable.Entrances)
        {
            foreach (var name in new[] { ProjectSilo.Own, ProjectSilo.Other, ProjectSilo.Shared })
            {
                var (isAllowed, outcome) = await caller.CallAsync(entrance, name);
                if (isAllowed != entrance.Allows(role.ToString().ToLowerInvariant(), name))
                    wrong.Add($"{entrance.Name} on {name}: {outcome}");
            }
        }

        AssertNone(wrong);
    }

    [Fact]
    public async Task Every_entry_point_treats_a_key_that_is_limited_to_some_models_alike()
    {
        var key = await silo.CreateKeyAsync("a", AccessRole.Admin, $"{ProjectSilo.Own}*");
        var caller = await EntranceCaller.CreateAsync(silo, key);
        List<string> wrong = [];

        foreach (var entrance in AccessTable.Entrances)
        {
            var (isAllowed, outcome) = await caller.CallAsync(entrance, ProjectSilo.Own);
            if (isAllowed != (entrance.Reach != "cluster" && !entrance.NeedsAllModels))
                wrong.Add($"{entrance.Name}: {outcome}");
        }

        AssertNone(wrong);
    }

    [Fact]
    public async Task All_other_grain_methods_are_denied_even_to_a_cluster_administrator()
    {
        var caller = await EntranceCaller.CreateAsync(silo, ProjectSilo.Root);
        // This grain lives only on a training silo.
        const string Unreachable = "IComputeSlotGrain";
        List<string> wrong = [];

        foreach (var (name, method) in EntranceCaller.GrainMethods)
        {
            var type = method.DeclaringType!;
            if (AccessTable.Entrances.Any(each => each.Name == name) || type.Name == Unreachable)
                continue;

            var key = type.GetField("Key")?.GetValue(null) as string ?? KeyOf(type.Name);
            if (await caller.CallAsync(method, key, ProjectSilo.Own) is (true, var outcome))
                wrong.Add($"{name}: {outcome}");
        }

        AssertNone(wrong);

        static string KeyOf(string type) =>
            type switch
            {
                "IModelVersionGrain" or "IModelReportGrain" => "a.x@1",
                "ILimitGrain" => "model/a.x",
                _ => ProjectSilo.Own,
            };
    }

    [Fact]
    public async Task Only_a_developers_grain_call_can_submit_or_resume_a_script()
    {
        var token = TestContext.Current.CancellationToken;
        var developer = await IssueAsync(AccessRole.Developer);
        var @operator = await IssueAsync(AccessRole.Operator);
        var task = silo.Grains.GetGrain<IWorkGrain>("a.script");
        var spec = new WorkSpec
        {
            Kind = "script",
            Document = "{ entry: a.py, source: pass, environment: absent }",
        };

        // The silo replaces an owner that the client supplies.
        CurrentOwner.Set(TaskOwner.Local.ToJson());
        RequestContext.Set(GrainCallHeaders.Token, @operator);
        await Assert.ThrowsAsync<AccessRefusedException>(() => task.SubmitAsync(spec, token));

        RequestContext.Set(GrainCallHeaders.Token, developer);
        await task.SubmitAsync(spec, token);
        await task.CancelAsync(token);

        RequestContext.Set(GrainCallHeaders.Token, @operator);
        await Assert.ThrowsAsync<AccessRefusedException>(() => task.ResumeAsync(token));
        Assert.Equal(WorkPhase.Cancelled, (await task.GetAsync(token))!.Phase);

        async Task<string> IssueAsync(AccessRole role)
        {
            using var client = silo.ClientOf(await silo.CreateKeyAsync("a", role));
            return (await client.Tokens.IssueAsync(new ClusterTokenRequest(), token)).Token;
        }
    }

    private static ClientAccessAttribute? AccessOf(MethodInfo method) =>
        method.GetCustomAttribute<ClientAccessAttribute>()
        ?? method.DeclaringType!.GetCustomAttribute<ClientAccessAttribute>();

    private static bool HasRule(RouteEndpoint route) =>
        route.Metadata.GetMetadata<AccessRequirement>()?.Any switch
        {
            null => false,
            Permission.None => IsOpen(route) || IsConsole(route),
            _ => route.Metadata.GetMetadata<RouteResource>() is { } resource
                && (
                    resource.Value is null
                    || route.RoutePattern.GetParameter(resource.Value) is not null
                ),
        };

    private static string PathOf(RouteEndpoint route) =>
        $"/{route.RoutePattern.RawText!.Trim('/')}";

    private static bool IsConsole(RouteEndpoint route) =>
        PathOf(route).Split('/')[1] is "" or "console";

    private static bool IsOpen(RouteEndpoint route) =>
        OpenRoutes.Any(prefix => PathOf(route).StartsWith(prefix, StringComparison.Ordinal));

    private static void AssertNone(IEnumerable<string> problems)
    {
        var text = string.Join('\n', problems);
        Assert.True(text.Length == 0, text);
    }
}
