using System.Text.RegularExpressions;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Families;

namespace OrleansMl.Architecture.Tests;

/// <summary>Keeps what differs between model families in their own classes, and the parsing of configurations in few places.</summary>
public sealed partial class ModelFamilyTests
{
    private const int MaxFamilyTests = 30;
    private const int MaxParses = 15;

    private static readonly string[] FamilyFolders =
    [
        "src/OrleansMl.Core/Training/Families/",
        "src/OrleansMl.Engines.Torch/Families/",
    ];

    [Fact]
    public void Few_places_outside_the_families_folders_test_for_a_family()
    {
        var tests = Find(FamilyTest)
            .Where(place =>
                !FamilyFolders.Any(folder => place.StartsWith(folder, StringComparison.Ordinal))
            )
            .ToList();

        Assert.True(
            tests.Count <= MaxFamilyTests,
            $"{tests.Count} places test for a model's family, but at most {MaxFamilyTests} may. Add a trait or a method to ModelFamily instead.\n{string.Join('\n', tests)}"
        );
    }

    [Fact]
    public void Few_places_parse_a_configuration()
    {
        var parses = Find(Parse);

        Assert.True(
            parses.Count is > 0 and <= MaxParses,
            $"{parses.Count} places parse a configuration, but at most {MaxParses} may. Read a stored one through TrainedVersion or StoredConfigs.\n{string.Join('\n', parses)}"
        );
    }

    [Fact]
    public void Only_TrainedVersion_reads_the_configuration_of_a_lineage() =>
        Assert.Contains(
            "/TrainedVersion.cs:",
            Assert.Single(Find(LineageParse).DistinctBy(place => place.Split(':')[0])),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("plan.Model.Trees is not { } trees", true)]
    [InlineData("plan?.Trees != null", true)]
    [InlineData("plan is { Model.Trees: null }", true)]
    [InlineData("config is { ModelType: not ModelType.Network }", true)]
    [InlineData("optimizer.Kind == OptimizerKind.Newton", true)]
    [InlineData("config.Combiner.Kind is CombinerKind.Kernel", true)]
    [InlineData("model.Combiner is [KernelLayer]", true)]
    [InlineData("SolverDefaults.IsLinear(config)", true)]
    [InlineData("plan.Family is TreeFamily", true)]
    [InlineData("plan.Family == ModelFamily.Linear", true)]
    [InlineData("config with { ModelType = ModelType.Trees }", false)]
    [InlineData("form.Type is FormModelType.Trees", false)]
    [InlineData("plan.Family.Traits.NeedsTorch", false)]
    public void The_count_recognizes_each_way_to_test_for_a_family(string code, bool isTest) =>
        Assert.Equal(isTest, FamilyTest.IsMatch(code));

    [GeneratedRegex(
        """
            \bTrees(\s+is|\s*[!=]=|:)\s*(not\s+)?(null|\{)
            | (\bis|\bnot|\bor|[!=]=|:)\s*(ModelType\.(Trees|Network)|OptimizerKind\.Newton|CombinerKind\.Kernel|\[KernelLayer)\b
            | (\bis|\bnot|\bor|[!=]=|:)\s*((Tree|Linear|Kernel|Network)Family|ModelFamily\.(Trees|Linear|Kernel|Network))\b
            | \.(IsLinear|HasLinearLayers|HasLinearScores)\(
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex FamilyTest { get; }

    [GeneratedRegex(
        @"\bTrainingConfigParser\s*\.(Try)?Parse\(",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Parse { get; }

    /// <summary>A lineage's configuration as an argument, either directly or through the variable of a pattern.</summary>
    [GeneratedRegex(
        """
            (TrainingConfigParser|StoredConfigs)\s*\.\w+\(\s*[\w.?]*[Ll]ineage\.Config
            | Lineage[^;]{0,80}Config(:|\ is|\ is\ not)\ \{\ \}\ (?<yaml>\w+)(?s:.{0,400}?)(TrainingConfigParser|StoredConfigs)\s*\.\w+\(\s*\k<yaml>\b
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex LineageParse { get; }

    /// <summary>Returns the path and line of each match in the product's source.</summary>
    private static List<string> Find(Regex pattern) =>
        [
            .. from path in SourceTree.Files("*.cs").Concat(SourceTree.Files("*.razor"))
            where path.StartsWith("src/", StringComparison.Ordinal)
            let text = File.ReadAllText(Path.Combine(SourceTree.Root, path))
            from Match match in pattern.Matches(text)
            select $"{path}:{text.AsSpan(0, match.Index).Count('\n') + 1}",
        ];
}
