using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;
using OrleansMl.Client;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Projects;
using OrleansMl.Services.Security;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Security.Projects;

/// <summary>A silo with keys on, the projects <c>a</c> and <c>b</c>, and an Orleans client outside it.</summary>
public sealed class ProjectSilo : IAsyncLifetime
{
    public const string Root = "correct horse battery staple";
    public const string Own = "a.x";
    public const string Other = "b.x";
    public const string Shared = "b.shared";

    private IHost _client = null!;

    /// <summary>Further arguments of the silo's command line.</summary>
    internal string[] Settings { get; init; } = [];

    internal InProcessSilo Silo { get; private set; } = null!;

    internal OrleansMlClient Admin { get; private set; } = null!;

    internal HttpClient Http { get; } = new();

    internal LastCallObserver Observer { get; } = new();

    internal IGrainFactory Grains => _client.Services.GetRequiredService<IGrainFactory>();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        Silo = await InProcessSilo.StartAsync(
            [
                "--Security:ApiKeys",
                $"root:{ApiKeyText.Digest(Root)}",
                "--Silo:GatewayPort",
                "0",
                "--Code:Launcher=None",
                "--Code:Enabled",
                "true",
                .. Settings,
            ],
            Token,
            [],
            services => services.AddSingleton<IInferenceObserver>(Observer)
        );
        Admin = ClientOf(Root);
        foreach (var project in new[] { "a", "b" })
            await Admin.Projects.CreateAsync(new ProjectRequest { Name = project }, Token);

        // The grain shares names that do not exist, so that allowed calls end with "not found" and change nothing.
        var ring = Silo
            .Services.GetRequiredService<IGrainFactory>()
            .GetGrain<IApiKeyRingGrain>(IApiKeyRingGrain.Key);
        foreach (var kind in ResourceKinds.Shareable.Values)
            await ring.ChangeProjectAsync(
                new ProjectChange
                {
                    CommandId = $"share-{kind}",
                    Kind = ProjectChangeKind.Share,
                    Project = "b",
                    Share = new ProjectShare
                    {
                        Kind = kind,
                        Name = Shared,
                        With = "a",
                    },
                },
                Token
            );

        var port = Silo.Services.GetRequiredService<IOptions<EndpointOptions>>().Value.GatewayPort;
        var builder = new HostApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.UseOrleansClient(client =>
            client
                .Configure<ClusterOptions>(options =>
                    (options.ClusterId, options.ServiceId) = ("oml", "oml")
                )
                .UseStaticClustering(new IPEndPoint(IPAddress.Loopback, port))
        );
        _client = builder.Build();
        await _client.StartAsync(Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _client.StopAsync(CancellationToken.None);
        _client.Dispose();
        Admin.Dispose();
        Http.Dispose();
        await Silo.DisposeAsync();
    }

    internal OrleansMlClient ClientOf(string key) =>
        new(new OrleansMlClientOptions { Endpoints = [Silo.Http], ApiKey = key });

    /// <summary>Creates a key with one role in a project, and returns its secret.</summary>
    internal async Task<string> CreateKeyAsync(string project, AccessRole role, string models = "*")
    {
        var created = await Admin.Keys.CreateAsync(
            new ApiKeyRequest
            {
                Name = $"{project}.{Guid.NewGuid():N}",
                Roles = [],
                ProjectRoles = new Dictionary<string, IReadOnlyList<AccessRole>>
                {
                    [project] = [role],
                },
                Models = [models],
            },
            Token
        );
        return created.Secret!;
    }
}
