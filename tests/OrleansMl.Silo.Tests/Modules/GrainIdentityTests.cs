using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Metadata;
using Orleans.TestingHost;
using OrleansMl.Services.Operations;
using OrleansMl.Silo.Tests.Serving;
using OrleansMl.Testing;

namespace OrleansMl.Silo.Tests.Modules;

/// <summary>Reminders, grain references and silos of the previous release depend on these names, so moving a class must not change them.</summary>
public sealed class GrainIdentityTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Grain_types_and_interface_IDs_are_the_listed_ones_in_the_server_and_in_an_application()
    {
        await using var server = await InProcessSilo.StartAsync([], Cancel, models: []);
        await using var cluster = new InProcessTestClusterBuilder(1).AddOrleansMl().Build();
        await cluster.DeployAsync(Cancel);
        var app = cluster.Silos[0].ServiceProvider;

        // Any class of ours counts here, whether or not its assembly was registered as our own.
        var options = app.GetRequiredService<IOptions<GrainTypeOptions>>().Value;
        var classes = options.Classes.Where(IsOurs).ToList();
        string[] lines =
        [
            .. classes.Select(type =>
                $"grain {type.Name} {TypeOf(server.Services, type)} {TypeOf(app, type)}"
            ),
            .. options
                .Interfaces.Where(IsOurs)
                .Select(type =>
                    $"interface {type.Name} {app.GetRequiredService<GrainInterfaceTypeResolver>().GetGrainInterfaceType(type)}"
                ),
        ];

        var path = Path.Combine(Folder(), "grain-identities.txt");
        var text = string.Concat(lines.Order(StringComparer.Ordinal).Select(line => $"{line}\n"));
        if (Environment.GetEnvironmentVariable("OML_REGENERATE") == "1")
            await File.WriteAllTextAsync(path, text, Cancel);
        Assert.Equal(await File.ReadAllTextAsync(path, Cancel), text);
        Assert.All(classes, type =>
        {
            var own = app.GetRequiredService<OwnAssemblies>();
            Assert.True(own.Contains(type) && own.ContainsName(type.FullName));
        });
    }

    private static bool IsOurs(Type type) =>
        type.Assembly.GetName().Name!.StartsWith("OrleansMl.", StringComparison.Ordinal)
        && type.Assembly != typeof(GrainIdentityTests).Assembly;

    private static GrainType TypeOf(IServiceProvider silo, Type type) =>
        silo.GetRequiredService<GrainTypeResolver>().GetGrainType(type);

    private static string Folder([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
