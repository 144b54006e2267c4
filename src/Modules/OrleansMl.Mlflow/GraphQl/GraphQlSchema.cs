using System.Collections.Frozen;

namespace OrleansMl.Mlflow.GraphQl;

/// <summary>The types of MLflow's GraphQL API. Their fields are those of the REST API's responses, in camelCase.</summary>
internal static class GraphQlSchema
{
    public const string TypeName = "__typename";
    public const string Root = "Query";
    public const string Run = "MlflowRunExtension";

    /// <summary>A 64-bit integer, which GraphQL carries as a string.</summary>
    public const string Long = "Long";
    public const string Float = "Float";
    public const string Boolean = "Boolean";
    public const string Text = "String";

    private const string Pair = "key value";
    private const string Point = "key value:Float timestamp:Long step:Long runId";
    private const string ModelPoint = $"{Point} datasetName datasetDigest modelId";
    private const string Error = "apiError:ApiError";

    // Each entry lists a type's fields as name:Type. Without a type, the field is a string; brackets make it a list.
    private static readonly FrozenDictionary<string, FrozenDictionary<string, string>> Types =
        new Dictionary<string, string>
        {
            [Root] =
                "test:Test mlflowGetExperiment:MlflowGetExperimentResponse mlflowGetRun:MlflowGetRunResponse "
                + "mlflowSearchRuns:MlflowSearchRunsResponse mlflowListArtifacts:MlflowListArtifactsResponse "
                + "mlflowSearchDatasets:MlflowSearchDatasetsResponse mlflowSearchModelVersions:MlflowSearchModelVersionsResponse "
                + "mlflowGetMetricHistoryBulkInterval:MlflowGetMetricHistoryBulkIntervalResponse",
            ["Test"] = "output",
            ["ApiError"] = "code message helpUrl traceId",
            ["MlflowGetExperimentResponse"] = $"experiment:MlflowExperiment {Error}",
            ["MlflowGetRunResponse"] = $"run:{Run} {Error}",
            ["MlflowSearchRunsResponse"] = $"runs:[{Run}] nextPageToken {Error}",
            ["MlflowListArtifactsResponse"] =
                $"rootUri files:[MlflowFileInfo] nextPageToken {Error}",
            ["MlflowSearchDatasetsResponse"] = $"datasetSummaries:[MlflowDatasetSummary] {Error}",
            ["MlflowSearchModelVersionsResponse"] =
                $"modelVersions:[MlflowModelVersion] nextPageToken {Error}",
            ["MlflowGetMetricHistoryBulkIntervalResponse"] =
                $"metrics:[MlflowMetricWithRunId] {Error}",
            ["MlflowExperiment"] =
                "experimentId name artifactLocation lifecycleStage lastUpdateTime:Long creationTime:Long tags:[MlflowExperimentTag]",
            [Run] =
                "info:MlflowRunInfo data:MlflowRunData inputs:MlflowRunInputs outputs:MlflowRunOutputs "
                + "experiment:MlflowExperiment modelVersions:[MlflowModelVersion]",
            ["MlflowRunInfo"] =
                "runId runUuid runName experimentId userId status startTime:Long endTime:Long artifactUri lifecycleStage",
            ["MlflowRunData"] =
                "metrics:[MlflowMetricExtension] params:[MlflowParam] tags:[MlflowRunTag]",
            ["MlflowRunInputs"] =
                "datasetInputs:[MlflowDatasetInput] modelInputs:[MlflowModelInput]",
            ["MlflowRunOutputs"] = "modelOutputs:[MlflowModelOutput]",
            ["MlflowDatasetInput"] = "dataset:MlflowDataset tags:[MlflowInputTag]",
            ["MlflowDataset"] = "name digest sourceType source schema profile",
            ["MlflowDatasetSummary"] = "experimentId name digest context",
            ["MlflowModelInput"] = "modelId",
            ["MlflowModelOutput"] = "modelId step:Long",
            ["MlflowFileInfo"] = "path isDir:Boolean fileSize:Long",
            ["MlflowModelVersion"] =
                "name version creationTimestamp:Long lastUpdatedTimestamp:Long userId currentStage description source runId "
                + "status statusMessage tags:[MlflowModelVersionTag] runLink aliases:[String] modelId "
                + "modelParams:[MlflowModelParam] modelMetrics:[MlflowModelMetric]",
            ["MlflowMetricWithRunId"] = Point,
            ["MlflowMetricExtension"] = ModelPoint,
            ["MlflowModelMetric"] = ModelPoint,
            ["MlflowModelParam"] = "name value",
            ["MlflowParam"] = Pair,
            ["MlflowRunTag"] = Pair,
            ["MlflowInputTag"] = Pair,
            ["MlflowExperimentTag"] = Pair,
            ["MlflowModelVersionTag"] = Pair,
        }.ToFrozenDictionary(type => type.Key, type => ReadFields(type.Value));

    /// <summary>Returns a field's type, such as <c>Long</c> or <c>[MlflowParam]</c>; null if the type has no such field.</summary>
    public static string? FindField(string type, string field) =>
        Types.GetValueOrDefault(type)?.GetValueOrDefault(field);

    public static bool IsObject(string type) => Types.ContainsKey(type);

    private static FrozenDictionary<string, string> ReadFields(string fields) =>
        fields
            .Split(' ')
            .Append(TypeName)
            .Select(field => field.Split(':'))
            .ToFrozenDictionary(parts => parts[0], parts => parts.ElementAtOrDefault(1) ?? Text);
}
