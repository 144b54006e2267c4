using System.Runtime.InteropServices;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>The statistics that an update left for the next. A version without them, such as a first one, counts as its own stable model.</summary>
internal sealed class CarriedArrays
{
    /// <summary>The prefix of the model that the next update continues from.</summary>
    public const string Stable = "stable.";

    /// <summary>The prefix of the correction for recent rows.</summary>
    public const string Recent = "recent.";

    /// <summary>The prefix of the correction for all rows alike.</summary>
    public const string LongRun = "long_run.";

    /// <summary>The name of the time of the newest open row.</summary>
    public const string OpenUntil = "open.until";

    private readonly SafetensorsFile _weights;
    private readonly SafetensorsFile? _carried;

    public CarriedArrays(WarmStartInput start)
    {
        _weights = SafetensorsFile.Read(start.WeightsPath);
        _carried = start.CarriedPath is { } path ? SafetensorsFile.Read(path) : null;
    }

    /// <summary>Creates an array of statistics.</summary>
    public static SafetensorsTensor Of(string name, double[] values) =>
        new(
            name,
            SafetensorsType.F64,
            [values.Length],
            MemoryMarshal.AsBytes(values.AsSpan()).ToArray()
        );

    /// <summary>Returns the name under which a member's array is carried: its kind, then its name in the weights file.</summary>
    public static string NameOf(string member, string kindAndName) =>
        kindAndName.Insert(kindAndName.IndexOf('.', StringComparison.Ordinal) + 1, member);

    /// <summary>Returns an array of the served model by its stored name.</summary>
    public SafetensorsTensor GetServed(string name) => _weights.Get(name);

    /// <summary>Returns a carried array by its kind and stored name, or null.</summary>
    public SafetensorsTensor? Find(string kind, string name) =>
        _carried?.Find(JudgedPredictions.CarriedPrefix + kind + name);

    /// <summary>Returns an array of the stable model by its stored name.</summary>
    public SafetensorsTensor GetStable(string name) => Find(Stable, name) ?? GetServed(name);

    /// <summary>Returns the statistics of an input or output, or null.</summary>
    public double[]? FindStatistics(string kind, ModelStart start, string name) =>
        ValuesOf(Find(kind, start.StoredName(name)));

    /// <summary>Returns the time of the newest open row that the version has learned; null if it has learned none.</summary>
    public double? FindOpenUntil() => ValuesOf(Find(OpenUntil, ""))?[0];

    private static double[]? ValuesOf(SafetensorsTensor? array) =>
        array is null ? null : MemoryMarshal.Cast<byte, double>(array.Data.Span).ToArray();
}
