using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Updates;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Rounds;

/// <summary>
/// Finds how far an evaluated model's predictions are from the compared model's. Devices do not pair the losses of their examples, but
/// the curvature of <c>newton</c> gives the spread of the differences.
/// </summary>
internal static class ComparedDistance
{
    /// <summary>Returns the result of <see cref="Newton.FindDistance"/>, or null if the job has no curvature or compares with nothing.</summary>
    public static async Task<double?> FindAsync(
        RoundFiles files,
        CombineRound request,
        CancellationToken cancellationToken
    )
    {
        if (
            request is not { Trained: { } totals, ServerState: { } state, Template: { } package }
            || request.Round.Plan.Measure?.Scoring?.Compared is not { } compared
        )
            return null;

        using var template = await files.AcquireAsync(package.Onnx, cancellationToken);
        using var memory = await files.AcquireAsync(state, cancellationToken);
        using var own = await files.AcquireAsync(request.Round.Base, cancellationToken);
        using var other = await files.AcquireAsync(compared.Sha256, cancellationToken);
        var layout = RoundForm.LayoutOf(request.Round.Plan.Model);
        return await DedicatedThread.RunAsync(Find, cancellationToken);

        double? Find()
        {
            using var onnx = File.OpenRead(template.Path);
            var newton = Newton.For(request.Spec, PlanFile.Find(onnx)!, layout);
            var weights = Read<float>(own.Path, SafetensorsType.F32, "");
            var others = Read<float>(other.Path, SafetensorsType.F32, "");
            return newton.FindDistance(
                Read<double>(memory.Path, SafetensorsType.F64, $"{newton.Slots[0].Name}/"),
                totals,
                [.. weights.Zip(others, (a, b) => (double)a - b)]
            );
        }

        T[] Read<T>(string path, SafetensorsType type, string prefix)
            where T : unmanaged
        {
            using var source = SafetensorsSource.Open(path);
            var values = new T[layout.Elements];
            var entries = WeightsFile.Find(source.Header, layout, type, prefix);
            WeightsFile.Read(source, entries, layout, 0, values.AsSpan());
            return values;
        }
    }
}
