using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Storage.Tests.Serving.Predictions;

/// <summary>What the store should know of one prediction, in the plainest form.</summary>
internal sealed class ModelRow(LoggedPrediction prediction)
{
    public LoggedPrediction Prediction => prediction;

    public (string Id, int Row) Identity => (prediction.Id, prediction.Row);

    public bool IsReported { get; private set; }

    public double? Label { get; private set; }

    public bool IsDeleted { get; set; }

    public bool IsOpen => !IsReported && Label is null && !IsDeleted;

    /// <param name="label">Null if the outcome is unobservable.</param>
    public JoinStatus Report(double? label, bool isCorrection)
    {
        if (IsDeleted)
            return JoinStatus.Unknown;
        if (IsReported && (!isCorrection || label == Label))
            return JoinStatus.Repeated;

        var status = IsReported ? JoinStatus.Corrected : JoinStatus.Joined;
        IsReported = true;
        Label = label;
        return status;
    }

    public void ApplyDefault() => Label = 0;
}
