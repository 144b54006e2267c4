using System.Text.Json;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Retraining;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Monitoring;

/// <summary>Adds the served inputs to the predictions of a model with continuous training. Thread-safe.</summary>
internal sealed class ServedInputs(ModelSignatures signatures, Suppressions? suppressions = null)
{
    /// <summary>Returns a request's rows with their inputs, except those of erased people.</summary>
    public async ValueTask<IEnumerable<LoggedPrediction>> AddToAsync(
        LoggedPrediction[] rows,
        ModelVersionId version,
        ServedRequest request,
        CancellationToken cancellationToken
    )
    {
        var signature = await signatures.GetAsync(version, cancellationToken);
        var erased = suppressions is null
            ? null
            : await suppressions.FindCachedAsync(version.Name, cancellationToken);
        return rows.Zip(
                ServedRows.Write(
                    signature,
                    request.Inputs.Read(),
                    request.Call,
                    request.Key,
                    rows.Length
                ),
                (row, served) => row with { Inputs = served.Json, Key = served.Key }
            )
            .Where(row =>
                erased is null || !JsonEraser.Concerns(erased, JsonElement.Parse(row.Inputs!))
            );
    }
}
