using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Forecasts;
using OrleansMl.Services.Serving.Stages;

namespace OrleansMl.Services.Serving.Forecasts;

/// <summary>Adds the history of each row's series to a request, and the history's caveats to the response.</summary>
internal sealed class HistoryStage(ModelSignature signature, SeriesHistories histories)
    : IRequestStage
{
    public async ValueTask<PreparedCall> PrepareAsync(
        PreparedCall call,
        CancellationToken cancellationToken
    )
    {
        var request = await histories.CompleteAsync(
            call.Route.Version,
            signature,
            call.Request,
            cancellationToken
        );
        return call with { Request = request };
    }

    public InferenceResponse Finish(in PreparedCall call, InferenceResponse response) =>
        ForecastContext.Of(call.Request)?.AddNotes(response, signature.Outputs[0].Name) ?? response;
}
