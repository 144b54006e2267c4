using System.Text.Json;

namespace OrleansMl.Contracts.Code;

/// <summary>The result of a script or notebook. If the task fails, this result is stored as the task's checkpoint.</summary>
public sealed record CodeResult
{
    /// <summary>
    /// The process's exit code. If a signal killed the process, the code is 128 plus the signal number. Null if the cluster stopped the
    /// process.
    /// </summary>
    public int? ExitCode { get; init; }

    /// <summary>The JSON object that the code wrote to the file named by <c>OML_RESULTS_FILE</c>. Empty if the code wrote no results.</summary>
    public IReadOnlyDictionary<string, JsonElement> Results { get; init; } =
        new Dictionary<string, JsonElement>();

    /// <summary>The names of the files that the code wrote to its output folder, such as <c>outputs/model.onnx</c>.</summary>
    public IReadOnlyList<string> Outputs { get; init; } = [];

    /// <summary>The dataset versions that the code received as Parquet files. Each key is a file name without its extension.</summary>
    public IReadOnlyDictionary<string, string> Datasets { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The environment in which the code ran. The text gives its name, how the code was launched, and the container image or interpreter.</summary>
    public string Environment { get; init; } = "";

    /// <summary>
    /// The IDs of the MLflow runs that the code created, newest first. The list covers all of the task's attempts and holds up to 1,000
    /// IDs.
    /// </summary>
    public IReadOnlyList<string> Runs { get; init; } = [];
}
