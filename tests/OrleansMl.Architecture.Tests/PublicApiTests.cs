using OrleansMl.Architecture.Tests.Documentation;
using PublicApiGenerator;

namespace OrleansMl.Architecture.Tests;

/// <summary>A line that disappears from a baseline is a breaking change.</summary>
public sealed class PublicApiTests
{
    /// <summary>The packages that applications compile against.</summary>
    public static TheoryData<string> Libraries =>
        [
            .. SourceTree
                .Files("*.csproj")
                .Where(path =>
                    File.ReadAllText(Path.Combine(SourceTree.Root, path))
                        .Contains("build/Library.props", StringComparison.Ordinal)
                )
                .Select(path => Path.GetFileNameWithoutExtension(path)),
        ];

    [Theory]
    [MemberData(nameof(Libraries))]
    public void The_public_API_matches_its_baseline(string library)
    {
        var options = new ApiGeneratorOptions
        {
            IncludeAssemblyAttributes = false,
            TreatRecordsAsClasses = false,
            DenyNamespacePrefixes = ["OrleansCodeGen"],
            // These hold documentation.
            ExcludeAttributes =
            [
                "OrleansMl.Contracts.Documents.KeyAttribute",
                "OrleansMl.Contracts.Documents.TextAttribute",
            ],
        };

        var api = House.Load(library).GeneratePublicApi(options).ReplaceLineEndings("\n");

        CommittedPage.AssertIs($"{api}\n", "src", library, "PublicApi.txt");
    }
}
