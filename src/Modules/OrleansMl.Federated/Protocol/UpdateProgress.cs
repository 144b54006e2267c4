using System.ComponentModel;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Protocol;

/// <summary>The progress of an update's upload.</summary>
/// <param name="Answer">The update's outcome; null if the upload is incomplete.</param>
/// <param name="IsOutOfPlace">Whether the body started at the wrong offset and was ignored.</param>
internal sealed record UpdateProgress(
    UpdateResponse? Answer,
    [property: Description("The number of bytes received so far.")] long Received,
    bool IsOutOfPlace = false
);
