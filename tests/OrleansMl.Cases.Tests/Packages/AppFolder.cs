using System.Diagnostics;
using System.Text.RegularExpressions;
using OrleansMl.Cases.Tests.Documentation;

namespace OrleansMl.Cases.Tests.Packages;

/// <summary>Freshly packed library packages, and apps that restore them only from there. Third-party packages come from the repository build's cache.</summary>
internal sealed partial class AppFolder : IDisposable
{
    private static readonly string[] Libraries =
    [
        "src/OrleansMl.Contracts",
        "src/OrleansMl.Updates",
        "src/OrleansMl.Client",
        "src/OrleansMl.Devices",
    ];

    private readonly string _folder = Directory.CreateTempSubdirectory("oml-packages-").FullName;
    private readonly List<string> _apps = [];

    private string Feed => Path.Combine(_folder, "feed");

    /// <summary>The program on a page, from the tree's root.</summary>
    public static string ProgramOf(string page) => Program().Match(Text(page)).Groups["code"].Value;

    public string OutputOf(string app) => Path.Combine(_folder, app, "out");

    /// <summary>Writes an app from a page's program, replacing only its addresses.</summary>
    /// <param name="page">The page, from the tree's root.</param>
    /// <param name="packages">The packages that the page says to install.</param>
    /// <param name="places">Addresses on the page, and what they are here.</param>
    public void Write(
        string app,
        string page,
        string[] packages,
        params (string Printed, string Here)[] places
    )
    {
        var text = Text(page);
        if (page.StartsWith("docs/", StringComparison.Ordinal))
            Assert.All(packages, package =>
                Assert.Contains($"dotnet add package {package} --version {Version()}\n", text)
            );
        var program = ProgramOf(page);
        foreach (var (printed, here) in places)
        {
            Assert.Contains(printed, program, StringComparison.Ordinal);
            program = program.Replace(printed, here, StringComparison.Ordinal);
        }
        // Devices run under the restrictions of native AOT, whose compiler is too slow for a test.
        var mayReflect = packages.Contains("OrleansMl.Devices") ? "false" : "true";
        Directory.CreateDirectory(Path.Combine(_folder, app));
        File.WriteAllText(Path.Combine(_folder, app, "Program.cs"), program);
        File.WriteAllText(
            Path.Combine(_folder, app, $"{app}.csproj"),
            $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <JsonSerializerIsReflectionEnabledByDefault>{mayReflect}</JsonSerializerIsReflectionEnabledByDefault>
                <DynamicCodeSupport>{mayReflect}</DynamicCodeSupport>
                <OutputPath>out</OutputPath>
                <AppendTargetFrameworkToOutputPath>false</AppendTargetFrameworkToOutputPath>
              </PropertyGroup>
              <ItemGroup>{string.Concat(packages.Select(Reference))}</ItemGroup>
            </Project>
            """
        );
        _apps.Add(Path.Combine(_folder, app, $"{app}.csproj"));
    }

    /// <summary>Makes the packages and builds the apps.</summary>
    public async Task BuildAsync()
    {
        await File.WriteAllTextAsync(
            Path.Combine(_folder, "nuget.config"),
            $"""
            <configuration>
              <packageSources><clear /><add key="made" value="{Feed}" /></packageSources>
              <fallbackPackageFolders><clear /><add key="there" value="{Restored()}" /></fallbackPackageFolders>
            </configuration>
            """,
            TestContext.Current.CancellationToken
        );
        var configuration = AppContext.BaseDirectory.Contains("Release", StringComparison.Ordinal)
            ? "Release"
            : "Debug";
        var libraries = Libraries.Select(folder =>
            Path.Combine(DocumentedWorld.Root(), folder, $"{Path.GetFileName(folder)}.csproj")
        );
        await File.WriteAllTextAsync(
            Path.Combine(_folder, "all.proj"),
            $"""
            <Project>
              <Target Name="Build">
                <MSBuild Projects="{string.Join(
                ';',
                libraries
            )}" Targets="Pack" Properties="Configuration={configuration};NoBuild=true;PackageOutputPath={Feed};NuspecOutputPath={_folder}/nuspec/" />
                <MSBuild Projects="{string.Join(
                ';',
                _apps
            )}" Targets="Restore" Properties="For=Restore" BuildInParallel="true" />
                <MSBuild Projects="{string.Join(';', _apps)}" BuildInParallel="true" />
              </Target>
            </Project>
            """,
            TestContext.Current.CancellationToken
        );
        await DotnetAsync(
            _folder,
            "build",
            "all.proj",
            "--no-restore",
            "-nodeReuse:false",
            "-nologo"
        );
    }

    /// <summary>Runs an app in a folder of its own.</summary>
    /// <returns>What it wrote.</returns>
    public Task<string> RunAsync(string app, string place = "home", params string[] arguments) =>
        DotnetAsync(
            Directory.CreateDirectory(Path.Combine(_folder, app, place)).FullName,
            [Path.Combine(OutputOf(app), $"{app}.dll"), .. arguments]
        );

    /// <inheritdoc/>
    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private async Task<string> DotnetAsync(string folder, params string[] arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo("dotnet", arguments)
            {
                WorkingDirectory = folder,
                UseShellExecute = false,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                // Else the next run would get this one's packages.
                Environment = { ["NUGET_PACKAGES"] = Path.Combine(_folder, "packages") },
            }
        )!;
        var cancel = TestContext.Current.CancellationToken;
        var error = process.StandardError.ReadToEndAsync(cancel);
        var output = await process.StandardOutput.ReadToEndAsync(cancel);
        await process.WaitForExitAsync(cancel);
        Assert.True(process.ExitCode == 0, $"{arguments[0]}:\n{output}\n{await error}");
        return output;
    }

    private static string Text(string page) =>
        File.ReadAllText(Path.Combine(DocumentedWorld.Root(), page));

    private static string Restored() =>
        Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? Path.Combine(
            Environment.GetFolderPath(Environment.SpecialFolder.UserProfile),
            ".nuget",
            "packages"
        );

    private static string Reference(string package) =>
        $"""<PackageReference Include="{package}" Version="{Version()}" />""";

    private static string Version() =>
        Regex.Match(Text("Directory.Build.props"), "<Version>(.*?)</Version>").Groups[1].Value;

    [GeneratedRegex("```csharp\n(?<code>using .*?)```", RegexOptions.Singleline)]
    private static partial Regex Program();
}
