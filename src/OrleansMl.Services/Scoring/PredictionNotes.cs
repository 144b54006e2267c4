using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Services.Scoring;

/// <summary>Collects notes about scored rows.</summary>
internal static class PredictionNotes
{
    /// <summary>Returns a scored batch's notes, or null if there are none.</summary>
    /// <param name="predicted">The batch's predictions.</param>
    /// <param name="before">Rows of the dataset before the batch.</param>
    /// <param name="batch">The input batch, which may carry source line numbers.</param>
    public static JobNotes? Of(PredictedBatch predicted, long before, DatasetBatch batch)
    {
        if (predicted.Refused.Count + predicted.Unseen.Count + predicted.Imputed.Count == 0)
            return null;
        return new JobNotes
        {
            UnansweredRows = predicted.Refused.Count,
            Unanswered =
            [
                .. predicted
                    .Refused.OrderBy(note => note.Row)
                    .Take(JobNotes.MaxNamed)
                    .Select(note => new UnansweredRow
                    {
                        Row = before + note.Row + 1,
                        Line = batch.Lines?[note.Row] is > 0 and var line ? line : null,
                        File = batch.Lines is null ? null : batch.File,
                        Column = note.Column,
                        Reason = note.Text,
                    }),
            ],
            Imputed = Imputations.Add([], predicted.Imputed),
            ImplausibleValues = predicted.Unseen.Count(note => note.IsImplausible),
            FirstImplausible = predicted
                .Unseen.Where(note => note.IsImplausible)
                .Select(note => note.DescribeUnseen())
                .FirstOrDefault(),
            UnseenValues = predicted.Unseen.Count(note => !note.IsImplausible),
            Unseen =
            [
                .. predicted
                    .Unseen.Where(note => !note.IsImplausible)
                    .GroupBy(note => (note.Column, note.Text))
                    .Take(JobNotes.MaxNamed)
                    .Select(group => new UnseenCategory
                    {
                        Column = group.Key.Column,
                        Value = group.Key.Text,
                        Rows = group.LongCount(),
                    }),
            ],
        };
    }
}
