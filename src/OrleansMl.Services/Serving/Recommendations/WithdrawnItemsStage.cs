using OrleansMl.Core.Training.Tasks.Recommendations;
using OrleansMl.Services.Serving.Stages;

namespace OrleansMl.Services.Serving.Recommendations;

/// <summary>Excludes the items that the serving policy has withdrawn from every row.</summary>
internal sealed class WithdrawnItemsStage(IReadOnlyList<string> items) : IRequestStage
{
    public ValueTask<PreparedCall> PrepareAsync(
        PreparedCall call,
        CancellationToken cancellationToken
    ) => new(call with { Request = WithdrawnItems.Exclude(items, call.Request) });
}
