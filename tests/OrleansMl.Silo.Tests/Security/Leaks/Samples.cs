using System.Reflection;
using System.Text;
using System.Text.Json.Nodes;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Silo.Tests.Security.Leaks;

/// <summary>What requests are made of: values by the name of their field, and documents. See <see cref="Request"/> for the slots.</summary>
internal static class Samples
{
    /// <summary>The columns of every dataset and the fields of every event, so that any document fits any resource.</summary>
    public const string Columns = "customer,item,at,x,note,y";
    public const string Csv = $"{Columns}\nada,forged,2026-02-01,1.5,forged,814.5\n";
    public const string Training =
        "model_type: trees, trees: { num_iterations: 2 }, input_features: [{ name: x, type: number }]";

    private const string Target = "output_features: [{ name: y, type: number }]";
    private const string Row =
        """{"customer":"ada","item":"forged","at":"2026-02-01","x":1.5,"note":"forged","y":814.5}""";
    private const string Inputs = """{"customer":"ada","x":1.5}""";
    private const string Scoring = "model: $model$, dataset: $dataset$, keep: [note]";

    /// <summary>The samples of a field, or of <c>parent.field</c>. A field gets those that have its type.</summary>
    private static readonly JsonNode Fields = JsonNode.Parse(
        $$$"""
        {
          "model": ["$model$"], "model_name": ["$model$"], "grpc.name": ["$model$"], "dataset": ["$dataset$"], "topic": ["$topic$"],
          "features": [["$view$"], ["$view$:note"], ["$view$:item"]], "run": ["$run$"], "of": ["$task$"],
          "taskId": ["$task$"], "experiment": ["$model$"], "request.prefix": ["a."],
          "project": ["a"],  "group": ["reader"], "learner": ["personal"], "alias": ["champion"], "reference": ["1", "champion"],
          "version": [1, "1"], "against": ["1"], "part": ["0"], "seen": [0], "top": [10], "count": [5], "confidence": [0.95],
          "format": ["csv", "parquet"], "force": [true], "append": [true], "options": [{"commandId":"$new-id$"}, {"commandId":"$new-id$","append":true}], "explain": [false, true], "repeats": [true],
          "commandId": ["$new-id$"], "file": ["result.json"], "path": ["notes.txt"],
          "user": ["ada"], "key": ["ada"], "targets": [["y"]], "position": ["latest", 0], "epsilon": [1],
          "instances": [[{{{Inputs}}}], [{"customer":"ada"}], [{"x":1.5,"spent":1.5}]], "background": [[{"x":2.5,"spent":1.5}]],
          "rows": [[{"customer":"ada"}]], "entities": [{"customer":["ada"]}],
          "data": [{{{Row}}}, "{{{Base64(Row)}}}"], "row": ["{{{Base64(
            Row
        )}}}"], "chunk": ["{{{Base64(Csv)}}}"],
          "events": [[{"id":"$new-id$","key":"ada","data":{{{Row}}}}]],
          "outcomes": [[{"key":"{{{Victim.Case}}}","actual":814.5,"correction":true}], [{"key":"{{{Victim.OpenCase}}}","actual":814.5}]],
          "PublishAsync.events": [[{"id":"$new-id$","key":"ada","data":"{{{Base64(Row)}}}"}]], "PredictAsync.rows": [["{{{Base64(Inputs)}}}"]],
          "files": [[{"name":"rows.parquet","chunks":["$artifact$"]}], [{"name":"model.onnx","chunks":["$artifact$"]}], [{"name":"rows.csv","chunks":["{{{ArtifactId.Of(Encoding.UTF8.GetBytes(Csv))}}}"]}]],
          "partition": [0], "keepLast": [1], "input": ["ada"], "column": ["note"],
          "changes": [[{"row":"ada","label":"low"}]],
          "inputs": [[{"name":"x","datatype":"FP32","shape":[1,1],"data":[1.5]}, {"name":"customer","datatype":"BYTES","shape":[1,1],"data":["ada"]}]],
          "request.inputs": [[{"name":"x","datatype":"FP32","shape":[1,1],"data":"AADAPw=="}, {"name":"customer","datatype":"BYTES","shape":[1,1],"data":"AwAAAGFkYQ=="}]],
          "grpc.inputs": [[{"name":"x","datatype":"FP32","shape":[1,1],"contents":{"fp32_contents":[1.5]}}, {"name":"customer","datatype":"BYTES","shape":[1,1],"contents":{"bytes_contents":["YWRh"]}}]],
          "StartAsync.policy": [{}], "SetPrivacyAsync.policy": [{"epsilon":1}],
          "policy": [{"watch":{"reference":"$dataset$@1"}}, {"watch":{"payloads":{"dataset":"$new-dataset$","sample":1,"flushRows":1}} }]
        }
        """
    )!;

    /// <summary>The kinds of slot by the words for them in a route.</summary>
    private static readonly Dictionary<string, string> SlotsByWord = new()
    {
        ["datasets"] = "$dataset$",
        ["models"] = "$model$",
        ["topics"] = "$topic$",
        ["features"] = "$new-view$",
        ["flows"] = "$new-flow$",
        ["schedules"] = "$new-schedule$",
        ["labelings"] = "$new-labeling$",
        ["pipelines"] = "$new-pipeline$",
        ["runs"] = "$new-run$",
        ["jobs"] = "$new-job$",
        ["work"] = "$new-task$",
        ["artifacts"] = "$artifact$",
        ["projects"] = "a",
        ["openapi"] = "none",
    };

    private static readonly Document[] Tasks =
    [
        Task("validate", "dataset: $dataset$, against: $dataset$"),
        Task("validate", "dataset: $dataset$, mark: true"),
        Task("screen", "dataset: $dataset$, target: y"),
        Task("backtest", "model: $model$, dataset: $dataset$, retrain: false"),
        Task(
            "training-set",
            "dataset: $dataset$, features: [{ view: $view$, prefix: v_ }], time: at, output: $new-dataset$"
        ),
        Task("evaluate", "model: $model$, dataset: $dataset$"),
        Task("report", "model: $model$, dataset: $dataset$, groups: [note]"),
        Task("promote", "model: $model$@1, alias: forged, if: any"),
        Task("label", "labeling: $labeling$"),
    ];

    /// <summary>The values of a route's <c>{kind}</c>, with the slot for its <c>{name}</c>.</summary>
    public static IReadOnlyDictionary<string, string> KindWords { get; } =
        new Dictionary<string, string>
        {
            ["model"] = "$model$",
            ["dataset"] = "$dataset$",
            ["data"] = "$dataset$",
            ["feature-view"] = "$view$",
            ["topic"] = "$topic$",
            ["labeling"] = "$labeling$",
            ["flow"] = "$flow$",
            ["schedule"] = "$schedule$",
            ["run"] = "$run$",
        };

    /// <summary>The documents, each with the words that the names of its endpoints contain. Any other endpoint that takes one gets all.</summary>
    public static IReadOnlyList<Document> Documents { get; } =
    [
        .. For(
            "/features/{view} IFeatureViewGrain.Save",
            "{ dataset: $dataset$, keys: [customer], time: at }",
            "{ dataset: $dataset$, keys: [customer] }",
            "{ topic: $topic$, keys: [customer] }",
            "{ topic: $topic$, dataset: $new-dataset$, keys: [customer] }",
            "{ view: $view$, features: [{ name: copy, value: note }] }",
            "{ model: $model$ }"
        ),
        .. For(
            "v1/runs$ /runs/check ITrainingGrain.Submit ITrainingGrain.Check",
            $"{{ model: $new-model$, dataset: $dataset$, {Training}, {Target} }}",
            $"{{ model: $new-model$, dataset: $dataset$, time: at, features: [{{ view: $view$, prefix: v_ }}], model_type: trees, input_features: all, {Target} }}",
            $"{{ model: $new-model$, dataset: $dataset$, start_from: $model$, {Training}, {Target} }}",
            "{ model: $new-model$, dataset: $dataset$, time: at, output_features: [{ name: item, type: recommendation, user: customer, topic: $topic$ }] }",
            "{ model: $new-model$, dataset: $dataset$, time: at, output_features: [{ name: item, type: recommendation, user: customer, history: $view$@1 }] }"
        ),
        .. For("v1/jobs$ IScoringGrain", $"{{ {Scoring}, output: $new-dataset$ }}"),
        .. For(
            "/schedules/{schedule}$ /schedules/validate",
            $"{{ cron: '0 3 1 1 *', batch: {{ {Scoring}, output: $new-dataset$ }} }}"
        ),
        .. For(
            "/labelings/{labeling}$ ILabelingGrain.Save",
            "{ dataset: $dataset$, classes: [low, high], output: $new-dataset$ }",
            "{ dataset: $dataset$, classes: [low, high], functions: [{ name: a, lookup: { dataset: $dataset$, keys: [customer], value: note } }] }",
            "{ dataset: $dataset$, classes: [low, high], functions: [{ use: $labeling$ }] }"
        ),
        .. For("/expectations$ SetExpectations", "{ min_rows: 1 }"),
        .. For("/pipelines/", "{ steps: [{ name: one, model: $model$ }], outputs: { y: one.y } }"),
        .. For("/subscriptions/{group}$", "{ model: $model$, output: $topic$, start: earliest }"),
        .. For(
            "/learners/{learner}$ /learners/{learner}/check",
            "{ model: $model$, target: y, online: { per_key: customer } }"
        ),
        .. For(
            "/federated/jobs$ /federated/jobs/{job}$ /federated/check IFederationGrain",
            "{ name: $new-id$, model: { start: $model$, register_as: $new-model$ }, evaluation: { dataset: $dataset$ }, cohort: { size: 3 }, stop: { rounds: 1 } }"
        ),
        .. For("/invocations", $$"""{"dataframe_records":[{{Inputs}}]}"""),
        .. For(
            "/flows/{flow}$ /flows/check",
            $"{{ steps: {{ a: {{ do: score, with: {{ {Scoring}, output: $new-dataset$ }} }} }} }}",
            "{ triggers: [{ topic: $topic$ }], steps: { a: { do: validate, with: { dataset: $dataset$ } } } }"
        ),
        .. Tasks,
    ];

    public static string? ContentTypeOf(string body) =>
        body.Length == 0 ? null
        : body.StartsWith("{\"", StringComparison.Ordinal) ? "application/json"
        : "application/yaml";

    public static IEnumerable<JsonNode> Values(string parent, string name) =>
        ((Fields[$"{parent}.{name}"] ?? Fields[name])?.AsArray() ?? []).OfType<JsonNode>();

    /// <summary>Returns the value of a route parameter other than the first.</summary>
    public static string Text(string parameter) => $"{Values("", parameter).FirstOrDefault() ?? 1}";

    /// <summary>Returns the slot for a route's first parameter.</summary>
    public static string Subject(string segmentBefore, string parameter) =>
        parameter is "path" ? "$tracked$" : SlotsByWord.GetValueOrDefault(segmentBefore, "$any$");

    public static string[] GrainKeys(
        MethodInfo method,
        GrainResourceAttribute? resource,
        bool takesDocument
    ) =>
        resource?.Target is not AccessTarget.Resource
            ? [method.DeclaringType!.GetField("Key")?.GetValue(null) as string ?? "a.any"]
            : resource.Kind switch
            {
                ResourceKind.Dataset => ["$new-dataset$"],
                ResourceKind.Model when method.Name is "ImportAsync" => ["$new-model$"],
                ResourceKind.Model => ["$model$", "$model$@1"],
                ResourceKind.Topic => ["$topic$"],
                ResourceKind.FeatureView => ["$new-view$"],
                ResourceKind.Flow => ["$new-flow$"],
                ResourceKind.Schedule => ["$new-schedule$"],
                ResourceKind.Labeling => ["$new-labeling$"],
                ResourceKind.Task when takesDocument => ["$new-run$"],
                ResourceKind.Task => ["$new-run$", "$new-job$", "$new-task$"],
                _ => ["$new-any$"],
            };

    public static bool HasDocumentsFor(string endpoint) =>
        Documents.Any(document => document.IsFor(endpoint));

    public static IEnumerable<Document> DocumentsFor(string endpoint) =>
        HasDocumentsFor(endpoint)
            ? Documents.Where(document => document.IsFor(endpoint))
            : Documents;

    private static IEnumerable<Document> For(string endpoints, params string[] texts) =>
        texts.Select(text => new Document(endpoints, text));

    private static Document Task(string kind, string keys) =>
        new("/work/{name}$ IWorkGrain.Submit", $"{{ {keys} }}", kind);

    private static string Base64(string text) =>
        Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    /// <param name="Endpoints">Parts of endpoints' names, in which <c>$</c> is the name's end.</param>
    internal sealed record Document(string Endpoints, string Text, string? TaskKind = null)
    {
        public bool IsFor(string endpoint) =>
            Endpoints
                .Split(' ')
                .Any(part => $"{endpoint}$".Contains(part, StringComparison.Ordinal));
    }
}
