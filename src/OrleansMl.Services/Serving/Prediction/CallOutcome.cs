namespace OrleansMl.Services.Serving.Prediction;

/// <summary>The outcome of an inference request, for failure monitoring.</summary>
internal enum CallOutcome
{
    Success,

    /// <summary>A server-side failure: the model, the silo or capacity was unavailable.</summary>
    Error,

    /// <summary>A client error that needs no operator action.</summary>
    Invalid,

    /// <summary>The caller disconnected first, after timing out or getting a response elsewhere.</summary>
    Cancelled,

    /// <summary>A batch of a table succeeded. Its size and low priority would distort the latency of <see cref="Success"/>.</summary>
    Batch,
}
