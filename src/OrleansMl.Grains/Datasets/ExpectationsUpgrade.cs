using OrleansMl.Core.Operations;
using OrleansMl.Core.Validation;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Datasets;

/// <summary>Rejects expectations that silos of earlier releases would mishandle during a rolling upgrade.</summary>
internal static class ExpectationsUpgrade
{
    public static async Task RequireAsync(
        IClusterUpgrade upgrade,
        string document,
        DataExpectations expected,
        CancellationToken cancellationToken
    )
    {
        // An older silo that cannot parse the document would import without validating.
        if (
            expected.Block.Count > 0
            || document.Contains("min_rows", StringComparison.Ordinal)
            || document.Contains("ignore_drift", StringComparison.Ordinal)
        )
            await upgrade.RequireAsync(
                IClusterUpgrade.Since020,
                "The keys block, min_rows and ignore_drift",
                cancellationToken
            );

        // Silos of release 0.1.0 would drop expectations and blocked flags from the state.
        await upgrade.RequireAsync(
            IClusterUpgrade.Since010,
            "Dataset expectations",
            cancellationToken
        );
    }
}
