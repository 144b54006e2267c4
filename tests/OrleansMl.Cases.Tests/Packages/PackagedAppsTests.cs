using OrleansMl.Cases.Tests.Documentation;

namespace OrleansMl.Cases.Tests.Packages;

/// <summary>Builds and runs each package's documented program.</summary>
public sealed class PackagedAppsTests(CasesSilo silo)
{
    private const int Devices = 3;

    [Fact]
    public async Task The_documented_programs_work_with_only_the_packages()
    {
        using var apps = new AppFolder();
        var address = ("http://127.0.0.1:8080", silo.Address.GetLeftPart(UriPartial.Authority));
        apps.Write("http", "src/OrleansMl.Client/README.md", ["OrleansMl.Client"], address);
        apps.Write("device", "docs/guides/federated/dotnet-device.md", ["OrleansMl.Devices"]);
        Assert.Equal(
            AppFolder.ProgramOf("docs/guides/federated/dotnet-device.md"),
            AppFolder.ProgramOf("src/OrleansMl.Devices/README.md")
        );
        Assert.Equal(
            await File.ReadAllTextAsync(
                Path.Combine(DocumentedWorld.Root(), "examples/federated-dotnet/Program.cs"),
                TestContext.Current.CancellationToken
            ),
            AppFolder.ProgramOf("src/OrleansMl.Devices/README.md")
        );
        await Task.WhenAll(apps.BuildAsync(), TrainAsync());

        Assert.Matches(@"^(true|false): 0\.\d\d\n$", await apps.RunAsync("http"));
        await BeginJobAsync();
        var examples = silo.Scratch("spots.json");
        await File.WriteAllTextAsync(
            examples,
            """[{"x": 0.5, "y": 1, "side": "up"}, {"x": 0.1, "y": 4, "side": "down"}]""",
            TestContext.Current.CancellationToken
        );
        Assert.All(
            await Task.WhenAll(
                Enumerable
                    .Range(0, Devices)
                    .Select(i =>
                        apps.RunAsync(
                            "device",
                            $"phone-{i}",
                            $"{silo.Address}",
                            "spots",
                            examples,
                            "device"
                        )
                    )
            ),
            said => Assert.Matches(@"(?s)round 1: accepted\n.*\n\{.+\}\n$", said)
        );

        // An app on HTTP carries neither compilers, nor Orleans, nor native files.
        var output = new DirectoryInfo(apps.OutputOf("http"));
        Assert.Empty(output.GetDirectories());
        var files = output.GetFiles("*.dll");
        Assert.DoesNotContain(files, file =>
            file.Name.StartsWith("Microsoft.CodeAnalysis", StringComparison.Ordinal)
            || file.Name == "Orleans.Core.dll"
        );
        Assert.InRange(files.Sum(file => file.Length), 1, 8 << 20);
    }

    private async Task TrainAsync()
    {
        (await silo.Oml("dataset", "import", "people", CasesSilo.File("docs/people.csv"))).Done();
        (await silo.Oml("train", CasesSilo.File("docs/churn.yaml"), "--follow")).Done();
        var spots = silo.Scratch("spots.csv");
        await File.WriteAllLinesAsync(
            spots,
            [
                "x,y,side",
                .. Enumerable
                    .Range(0, 60)
                    .Select(i => $"0.{i},{i % 7}.5,{(i % 2 == 0 ? "up" : "down")}"),
            ],
            TestContext.Current.CancellationToken
        );
        (await silo.Oml("dataset", "import", "spots", spots)).Done();
        (await silo.Oml("train", CasesSilo.File("docs/spots.yaml"), "--follow")).Done();
    }

    private async Task BeginJobAsync() =>
        (await silo.Oml("federated-job", "create", CasesSilo.File("docs/spots-job.yaml"))).Done();
}
