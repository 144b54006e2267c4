using System.Text.Json;
using System.Text.RegularExpressions;

namespace OrleansMl.Architecture.Tests;

/// <summary>Every way by which a raw value can enter is named in a property test of spellings, or is exempt for a reason.</summary>
public sealed partial class EntranceTests
{
    private static readonly string[] PropertyTests =
    [
        "tests/python/test_value_entrances.py",
        "tests/OrleansMl.Cases.Tests/Serving/EntranceTests.cs",
    ];

    /// <summary>The routes of these tags take settings, files of models or updates, and no rows.</summary>
    private static readonly string[] TagsWithoutValues =
    [
        "Deletion",
        "Federated devices",
        "Federated jobs",
        "Flows",
        "Jobs",
        "Models",
        "Pipelines",
        "Projects",
        "Runs",
        "Schedules",
        "Trust",
        "Work",
    ];

    private static readonly Dictionary<string, string[]> Exempt = new()
    {
        ["images or free text only"] =
        [
            "IdxSource",
            "ImageFolderSource",
            "ImagePathSource",
            "MaskFolderSource",
            "ConllTable",
            "POST /v1/embeddings",
        ],
        ["passes on the rows of another entrance"] =
        [
            "CompletedSource",
            "FolderSource",
            "PartitionedSource",
            "ProtectedSource",
            "UnpivotedSource",
            "ExportedCsvSource",
            "POST /datasets/{name}/import/check",
            "POST /datasets/{name}/import-path",
            "POST /datasets/{name}/import-source",
            "POST /datasets/{name}/sync",
        ],
        ["numbers in one spelling only"] = ["SvmLightTable"],
        ["IDs, which are compared as they are"] =
        [
            "POST /models/{model}/predictions/explain",
            "POST /models/{model}/recommend",
        ],
        ["the route of OverHttp"] = ["POST /v2/models/{model}/infer"],
        ["a class name, which LabelClasses finds in a Vocabulary"] =
        [
            "POST /labelings/{labeling}/labels",
            "POST /labelings/{labeling}/labels/import",
        ],
        ["a definition"] =
        [
            "POST /features/{view}/check",
            "POST /topics/{topic}/learners/{learner}/check",
        ],
        ["a command"] =
        [
            "POST /datasets/{name}/versions/{version}/verdict",
            "POST /models/{model}/retraining/runs",
            "POST /models/{model}/traffic/canary",
            "POST /v2/repository/index",
            "POST /v2/repository/models/{model}/load",
            "POST /v2/repository/models/{model}/unload",
        ],
    };

    [Fact]
    public void Every_entrance_is_in_a_property_test()
    {
        var tests = string.Concat(PropertyTests.Select(Read));
        List<string> entrances =
        [
            .. Routes(),
            .. SourceTree.Files("*.cs").Where(IsProduct).SelectMany(path => Declared(Read(path))),
        ];
        var exempt = Exempt.Values.SelectMany(names => names).ToList();

        Assert.DoesNotContain(entrances.Except(exempt), name =>
            !tests.Contains($"\"{name}\"", StringComparison.Ordinal)
        );
        Assert.Empty(exempt.Except(entrances));
    }

    [Fact]
    public void A_new_reader_or_client_counts_as_an_entrance() =>
        Assert.Equal(
            ["AvroSource", "OverPipes"],
            Declared(
                "internal sealed class AvroSource(\n    string path\n) : IRowSource { }\npublic static IInferenceClient OverPipes()"
            )
        );

    /// <summary>Returns the routes that post a body, without their twins for one version and the controls of consumer groups.</summary>
    private static IEnumerable<string> Routes() =>
        from path in JsonElement
            .Parse(Read("docs/openapi.json"))
            .GetProperty("paths")
            .EnumerateObject()
        from operation in path.Value.EnumerateObject()
        where operation.Name == "post" && operation.Value.TryGetProperty("requestBody", out _)
        where !TagsWithoutValues.Contains(operation.Value.GetProperty("tags")[0].GetString())
        where
            !path.Name.Contains("{model}/versions/", StringComparison.Ordinal)
            && !path.Name.Contains("{group}", StringComparison.Ordinal)
        select $"POST {path.Name.Replace("/api/v1", "", StringComparison.Ordinal)}";

    private static IEnumerable<string> Declared(string source) =>
        Declaration().Matches(source).Select(match => match.Groups["name"].Value);

    private static bool IsProduct(string path) => path.StartsWith("src/", StringComparison.Ordinal);

    private static string Read(string path) =>
        File.ReadAllText(Path.Combine(SourceTree.Root, path));

    [GeneratedRegex(
        @"class (?<name>\w+)(\([^{;]*\))?\s*: (IRowSource|IForeignTable)\b|public static \w*InferenceClient (?<name>Over\w+)\(",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex Declaration();
}
