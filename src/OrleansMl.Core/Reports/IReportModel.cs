using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Reports;

/// <summary>The reported version, loaded in the serving engine. Its calls do not count as the model's traffic. Not thread-safe.</summary>
public interface IReportModel
{
    /// <summary>Predicts any number of rows. Only the columns of <see cref="ReportContext.Features"/> are read.</summary>
    /// <exception cref="Contracts.InvalidInputException">The model rejects a value.</exception>
    /// <exception cref="OperationCanceledException">The report was cancelled.</exception>
    ReportPredictions Predict(ReportRows rows);

    /// <summary>Converts rows to the model's input tensors, in the order of its signature, imputing missing values as scoring does.</summary>
    IReadOnlyList<InferenceTensor> Encode(ReportRows rows);

    /// <summary>Replaces the image files among the features with the pixels that the model sees. The other methods accept both forms.</summary>
    ReportRows Decode(ReportRows rows) => rows;

    /// <summary>Predicts one batch of input tensors.</summary>
    ReportPredictions Predict(IReadOnlyList<InferenceTensor> inputs);
}
