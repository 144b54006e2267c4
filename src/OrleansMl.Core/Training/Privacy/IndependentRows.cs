using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Privacy;

/// <summary>DP-SGD bounds the influence of one training row. That bounds an imported row's only if it changes no other training row.</summary>
public static class IndependentRows
{
    /// <exception cref="InvalidInputException">One row of the dataset can change the split or the labels of others.</exception>
    public static void Require(TrainingConfig config, DatasetManifest dataset)
    {
        if (PrivacyPolicies.FindUncoveredSplit(dataset) is { } split)
        {
            var remedy =
                split is PrivacyPolicies.SplitOfRepeats
                    ? "with --split-key and a column that identifies each row, with --validation 0 --test 0, or into a private dataset"
                    : "with the default split by hash, or with a column that names each row's split (--split-by COLUMN)";
            throw new InvalidInputException(
                $"privacy: epsilon would not hold for {dataset.Id}, because in its {split} one added row can change several training rows. Import the rows again {remedy}."
            );
        }

        // The public view decides by the columns alone, so the error says nothing about the rows.
        var targets = config.Outputs.Select(output => output.Column);
        var view = PrivacyPolicies.ToPublicView(dataset, rows: null);
        if (ProbabilisticLabels.FindAll(view, targets) is [var labels, ..])
            throw new InvalidInputException(
                $"privacy: epsilon would not hold for {dataset.Id}, because a label model that was fitted on all rows may have produced '{labels.Label}'. Import only the rows that people labeled, without the column '{labels.Source}'."
            );
    }
}
