using System.Text.RegularExpressions;

namespace OrleansMl.Architecture.Tests;

/// <summary>Shared code asks a task for its behavior, and never names it. The source is read, because constants leave no trace in an assembly.</summary>
public sealed partial class TaskBoundaryTests
{
    /// <summary>The name of each task's folders, and its output type.</summary>
    private static readonly Dictionary<string, string> OutputTypes = new(StringComparer.Ordinal)
    {
        ["Anomalies"] = "Anomaly",
        ["Forecasts"] = "Forecast",
        ["Rankings"] = "Ranking",
        ["Recommendations"] = "Recommendation",
    };

    /// <summary>The lists in which a task has one entry each.</summary>
    private static readonly string[] Registries =
    [
        "src/OrleansMl.Console/ConsoleServiceCollectionExtensions.cs",
        "src/OrleansMl.Console/Models/TaskSections.razor",
        "src/OrleansMl.Core/Models/SignatureRegistry.cs",
        "src/OrleansMl.Core/Training/Configuration/Features/OutputFeatureConfig.cs",
        "src/OrleansMl.Core/Training/Tasks/TaskCodec.cs",
        "src/OrleansMl.Core/Training/Tasks/TaskPlan.cs",
        "src/OrleansMl.Core/Training/Tasks/TaskRegistry.cs",
        "src/OrleansMl.Engines.Torch/Tasks/TaskTrainers.cs",
        "src/OrleansMl.Gateway/GatewayEndpoints.cs",
        "src/OrleansMl.Grains/GrainsSiloBuilderExtensions.cs",
        // These implement the public client's method for recommendations without a grain call.
        "src/OrleansMl.Hosting/Applications/AppServices.cs",
        "src/OrleansMl.Hosting/Applications/InProcessCalls.cs",
    ];

    // Any code may use the public API, whose wire records and typed clients are named after tasks.
    private static readonly string[] PublicProjects =
    [
        "src/OrleansMl.Contracts/",
        "src/OrleansMl.Client/",
    ];

    private static readonly Dictionary<string, string> Sources = SourceTree
        .Files("*.cs")
        .Concat(SourceTree.Files("*.razor"))
        .Where(path => path.StartsWith("src/", StringComparison.Ordinal))
        .ToDictionary(
            path => path,
            path => File.ReadAllText(Path.Combine(SourceTree.Root, path)),
            StringComparer.Ordinal
        );

    /// <summary>The ways to reach a task from outside its folders: by a namespace, a partly qualified name, or the output type.</summary>
    private static readonly Dictionary<string, Regex> Mentions = OutputTypes.ToDictionary(
        task => task.Key,
        task => new Regex(
            $@"\bOrleansMl\.(?!Contracts\.|Client\.)[\w.]+\.{task.Key}\b"
                + $@"|(?<!\b(Contracts|Client)\.[\w.]*)\b{task.Key}\.({string.Join('|', NamesIn(task.Key))})\b"
                + $@"|\bFeatureType\.{task.Value}\b",
            RegexOptions.ExplicitCapture,
            TimeSpan.FromSeconds(10)
        ),
        StringComparer.Ordinal
    );

    [Fact]
    public void Only_its_folders_and_the_registries_name_a_task()
    {
        var violations = Sources
            .Where(file => !Registries.Contains(file.Key))
            .SelectMany(file => FindViolations(file.Key, file.Value))
            .ToList();

        Assert.True(
            violations.Count == 0,
            $"Ask TaskRegistry.Of(signature) or TaskRuntimes for the behavior instead:\n{string.Join('\n', violations)}"
        );
    }

    [Fact]
    public void Every_registry_still_names_a_task() =>
        Assert.All(Registries, path => Assert.NotEmpty(FindViolations(path, Sources[path])));

    [Theory]
    [InlineData("Forecasts", "using OrleansMl.Services.Serving.Forecasts;")]
    [InlineData("Forecasts", "using OrleansMl.Core.Training.Tasks.Forecasts.Calendars;")]
    [InlineData("Forecasts", "Lazy<Forecasts.SeriesHistories> histories")]
    [InlineData("Recommendations", "@using OrleansMl.Core.Serving.Recommendations")]
    [InlineData("Recommendations", "Tasks.Recommendations.RecommendationPlan.HistoryInput")]
    [InlineData("Anomalies", "output.Type is FeatureType.Anomaly")]
    [InlineData("Rankings", "using static OrleansMl.Core.Training.Tasks.Rankings.RankingPlan;")]
    public void A_planted_mention_is_a_violation_except_in_the_folder_of_its_task(
        string task,
        string line
    )
    {
        const string Shared = "src/OrleansMl.Services/Serving/Prediction/ModelPredictor.cs";
        var other = OutputTypes.Keys.First(each => each != task);

        Assert.Single(FindViolations(Shared, $"{line}\n{Sources[Shared]}"));
        Assert.Single(FindViolations($"src/OrleansMl.Services/Serving/{other}/Planted.cs", line));
        Assert.Empty(FindViolations($"src/OrleansMl.Services/Serving/{task}/Planted.cs", line));
    }

    [Fact]
    public void Only_the_folders_of_forecasts_read_a_horizon()
    {
        var readers = Sources
            .Where(file => HorizonRead.IsMatch(file.Value))
            .Select(file => file.Key)
            .ToList();

        Assert.NotEmpty(readers);
        Assert.All(readers, path =>
            Assert.True(
                IsIn("Forecasts", path),
                $"{path} reads Horizon. Ask TaskRegistry.Of(signature) for the capability instead."
            )
        );
    }

    private static bool IsIn(string task, string path) =>
        path.Contains($"/{task}/", StringComparison.Ordinal);

    /// <summary>Lists the types and the subfolders in a task's folders.</summary>
    private static IEnumerable<string> NamesIn(string task) =>
        Sources
            .Keys.Where(path =>
                IsIn(task, path)
                && !PublicProjects.Any(project =>
                    path.StartsWith(project, StringComparison.Ordinal)
                )
            )
            .Select(path => path.Split($"/{task}/")[1].Split('/', '.')[0])
            .Distinct(StringComparer.Ordinal);

    private static IEnumerable<string> FindViolations(string path, string source) =>
        from task in OutputTypes
        where !IsIn(task.Key, path)
        where
            source.Contains(task.Key, StringComparison.Ordinal)
            || source.Contains(task.Value, StringComparison.Ordinal)
        let match = Mentions[task.Key].Match(source)
        where match.Success
        select $"{path} names {match.Value}";

    [GeneratedRegex(@"\.Horizon\b|\bHorizon:", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex HorizonRead { get; }
}
