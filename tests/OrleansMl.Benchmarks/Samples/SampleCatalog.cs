using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using Microsoft.ML;
using OrleansMl.Client.Typed;

namespace OrleansMl.Benchmarks.Samples;

/// <summary>The samples, each with the trainer and the settings that it publishes.</summary>
[SuppressMessage("Performance", "CA1859", Justification = "The fits share one delegate type.")]
internal sealed class SampleCatalog(MLContext ml)
{
    private const string Features = "Features";

    public Sample<Comment, bool> Comments =>
        Sentiment<Comment>("sentiment", "wikiDetoxAnnotated40kRows.tsv", row => row.Label);

    public Sample<Review, bool> Reviews =>
        Sentiment<Review>("yelp", "yelp_labelled_columns.tsv", row => row.Label);

    public Sample<Issue, string> Issues =>
        new(
            "issues",
            "corefx-issues-train.tsv",
            row => row.Area,
            "accuracy",
            Accuracy,
            FitIssues,
            AccuracyOfIssues
        )
        {
            MaxCpuRatio = 2,
        };

    public Sample<Trip, float> Trips =>
        new(
            "taxi",
            "taxi-fare-train.csv",
            row => row.FareAmount,
            "R²",
            RSquared,
            FitTrips,
            scored => ml.Regression.Evaluate(scored, nameof(Trip.FareAmount)).RSquared
        );

    public Sample<Payment, bool> Payments =>
        new(
            "fraud",
            "creditcard.csv",
            row => row.Label,
            "F1",
            F1,
            FitPayments,
            scored => ml.BinaryClassification.Evaluate(scored).F1Score
        );

    private Sample<TRow, bool> Sentiment<TRow>(
        string name,
        string file,
        Expression<Func<TRow, bool>> label
    ) =>
        new(
            name,
            file,
            label,
            "accuracy",
            Accuracy,
            data =>
                ml.Transforms.Text.FeaturizeText(Features, nameof(Review.Text))
                    .Append(ml.BinaryClassification.Trainers.SdcaLogisticRegression())
                    .Fit(data),
            scored => ml.BinaryClassification.Evaluate(scored).Accuracy
        );

    private ITransformer FitIssues(IDataView data) =>
        ml
            .Transforms.Conversion.MapValueToKey("Label", nameof(Issue.Area))
            .Append(ml.Transforms.Text.FeaturizeText(nameof(Issue.Title)))
            .Append(ml.Transforms.Text.FeaturizeText(nameof(Issue.Description)))
            .Append(
                ml.Transforms.Concatenate(Features, nameof(Issue.Title), nameof(Issue.Description))
            )
            .AppendCacheCheckpoint(ml)
            .Append(
                ml.MulticlassClassification.Trainers.OneVersusAll(
                    ml.BinaryClassification.Trainers.AveragedPerceptron(numberOfIterations: 10)
                )
            )
            .Fit(data);

    private double AccuracyOfIssues(IDataView scored) =>
        ml.MulticlassClassification.Evaluate(scored).MicroAccuracy;

    private ITransformer FitTrips(IDataView data)
    {
        string[] categories =
        [
            nameof(Trip.VendorId),
            nameof(Trip.RateCode),
            nameof(Trip.PaymentType),
        ];
        string[] numbers =
        [
            nameof(Trip.PassengerCount),
            nameof(Trip.TripTime),
            nameof(Trip.TripDistance),
        ];
        return ml
            .Transforms.Categorical.OneHotEncoding(InPlace(categories))
            .Append(ml.Transforms.NormalizeMeanVariance(InPlace(numbers)))
            .Append(ml.Transforms.Concatenate(Features, [.. categories, .. numbers]))
            .Append(ml.Regression.Trainers.Sdca(nameof(Trip.FareAmount)))
            .Fit(
                ml.Data.FilterRowsByColumn(
                    data,
                    nameof(Trip.FareAmount),
                    lowerBound: 1,
                    upperBound: 150
                )
            );
    }

    private ITransformer FitPayments(IDataView data)
    {
        string[] inputs =
        [
            .. data
                .Schema.Select(column => column.Name)
                .Except([nameof(Payment.Time), nameof(Payment.Label)]),
        ];
        return ml
            .Transforms.Concatenate(Features, inputs)
            .Append(ml.Transforms.NormalizeMeanVariance(Features))
            .Append(ml.BinaryClassification.Trainers.FastTree())
            .Fit(data);
    }

    private static InputOutputColumnPair[] InPlace(string[] columns) =>
        Array.ConvertAll(columns, column => new InputOutputColumnPair(column));

    private static double Accuracy<TLabel>(
        IReadOnlyList<(TLabel Truth, Prediction<TLabel> Predicted)> rows
    ) => rows.Average(row => Equals(row.Truth, row.Predicted.Value) ? 1 : 0);

    private static double F1(IReadOnlyList<(bool Truth, Prediction<bool> Predicted)> rows) =>
        2.0
        * rows.Count(row => row.Truth && row.Predicted.Value)
        / (rows.Count(row => row.Truth) + rows.Count(row => row.Predicted.Value));

    private static double RSquared(IReadOnlyList<(float Truth, Prediction<float> Predicted)> rows)
    {
        var mean = rows.Average(row => row.Truth);
        var error = rows.Sum(row => Math.Pow(row.Truth - row.Predicted.Value, 2));
        return 1 - (error / rows.Sum(row => Math.Pow(row.Truth - mean, 2)));
    }
}
