namespace OrleansMl.Architecture.Tests;

/// <summary>Checks the references in the compiled assemblies against the layering rules.</summary>
public sealed class ReferenceTests
{
    public static TheoryData<string> Projects => [.. House.Allowed.Keys];

    [Theory]
    [MemberData(nameof(Projects))]
    public void A_project_references_only_allowed_projects(string project) =>
        Assert.Empty(House.Unallowed(project, House.References(project)));

    [Theory]
    [MemberData(nameof(Projects))]
    public void A_package_is_referenced_only_by_its_owner(string project) =>
        Assert.Empty(House.NotOwned(project, House.References(project)));

    [Fact]
    public void Every_project_is_listed_in_the_dependency_table()
    {
        var projects = Directory
            .EnumerateFiles(
                Path.Combine(SourceTree.Root, "src"),
                "*.csproj",
                SearchOption.AllDirectories
            )
            .Select(path => Path.GetFileNameWithoutExtension(path))
            .Select(name => name == "OrleansMl.Cli" ? "oml" : name);
        Assert.Equal(House.Allowed.Keys.Order(), projects.Order());
    }

    [Fact]
    public void Only_the_projects_above_the_modules_reference_one()
    {
        var users = Directory
            .EnumerateDirectories(Path.Combine(SourceTree.Root, "src"), "OrleansMl.*")
            .Select(folder => Path.GetFileName(folder))
            .Where(name =>
                File.ReadAllText(Path.Combine(SourceTree.Root, "src", name, $"{name}.csproj"))
                    .Contains("/Modules/", StringComparison.Ordinal)
            );

        Assert.Equal(
            ["OrleansMl.Cli", "OrleansMl.Console", "OrleansMl.Hosting", "OrleansMl.Worker"],
            users.Order(StringComparer.Ordinal)
        );
    }

    // The gateway's tests check the access, audit and description of only those routes that their list has.
    [Theory]
    [InlineData("src/OrleansMl.Hosting/ProductModules.cs")]
    [InlineData("tests/OrleansMl.Gateway.Tests/Operations/TestGateway.cs")]
    [InlineData("tests/OrleansMl.Silo.Tests/Modules/MissingModuleTests.cs")]
    public void Every_module_is_added_in(string path)
    {
        var source = File.ReadAllText(Path.Combine(SourceTree.Root, path));

        Assert.All(House.Modules.Except(House.ModuleCores), module =>
        {
            var add = Assert.Single(
                House.Load(module).GetExportedTypes().SelectMany(type => type.GetMethods()),
                method => method.ReturnType.Name == "SiloModules"
            );
            Assert.Contains($".{add.Name}(", source);
        });
    }

    [Fact]
    public void The_project_reference_check_detects_a_violation() =>
        Assert.Equal(
            ["OrleansMl.Engines.Torch"],
            House.Unallowed(
                "OrleansMl.Grains",
                ["OrleansMl.Core", "OrleansMl.Engines.Torch", "System.Runtime"]
            )
        );

    [Fact]
    public void The_package_reference_check_detects_a_violation() =>
        Assert.Equal(
            ["TorchSharp"],
            House.NotOwned("OrleansMl.Silo", ["TorchSharp", "Orleans.Runtime"])
        );

    [Fact]
    public void The_rules_see_real_references() =>
        Assert.Contains("TorchSharp", House.References("OrleansMl.Engines.Torch"));
}
