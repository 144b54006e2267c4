using System.Text.Json;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Services.Monitoring;

/// <summary>Writes the inputs that continuous training stores with each prediction. Thread-safe.</summary>
internal sealed class ServedInputs(
    ModelSignatures signatures,
    OutcomeAccess access,
    Suppressions? suppressions = null
)
{
    /// <summary>Returns the inputs and the key of each of a request's rows. The inputs of erased people are null.</summary>
    public async ValueTask<(string? Json, string? Key)[]> WriteAsync(
        int rows,
        ModelVersionId version,
        ServedRequest request,
        CancellationToken cancellationToken
    )
    {
        var signature = await signatures.GetAsync(version, cancellationToken);
        var erased = suppressions is null
            ? null
            : await suppressions.FindCachedAsync(version.Name, cancellationToken);
        var call = request.Call;
        var key = request.Policy.Key;
        if (key is not null && !access.TrustsKeys(call))
        {
            call = await ForgetKeyAsync(request, version, cancellationToken);
            key = null;
        }

        (string? Json, string? Key)[] written = ServedRows.Write(
            signature,
            request.Inputs.Read(),
            call,
            key,
            rows
        )!;
        for (var row = 0; erased is not null && row < rows; row++)
        {
            if (JsonEraser.Concerns(erased, JsonElement.Parse(written[row].Json!)))
                written[row] = default;
        }
        return written;
    }

    // The key may name somebody else's case, so the row must not claim it. The value stays if it also identifies the person whose data
    // the row holds, because an erasure searches for it.
    private async ValueTask<InferenceCall> ForgetKeyAsync(
        ServedRequest request,
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        var (call, _, policy) = request;
        var callers = await signatures.OfCallersAsync(version, cancellationToken);
        return
            policy.Keep.Contains(policy.Key)
            || callers.Inputs.Any(input => (input.Column ?? input.Name) == policy.Key)
            ? call
            : call with
            {
                Kept = call.Kept?.Where(kept => kept.Column != policy.Key).ToList(),
            };
    }
}
