using OrleansMl.Client.Typed;

namespace OrleansMl.Cases.Tests.Applications;

public sealed class ChangedLabelTests(CasesSilo silo) : DeploymentTest(silo)
{
    private static readonly ModelOptions<Order, bool> Keyed = new()
    {
        Key = order => order.Number,
        Training = new() { Kind = ModelKind.Linear },
    };

    [Fact]
    public async Task A_report_counts_only_for_its_own_label_before_and_after_a_rollback()
    {
        const string Name = "label-changed";
        var old = await DeployAsync(Http, Name, AsLate, order => order.Late, Keyed);
        await old.ServeAsync(Parcels[400..460]);
        var learned = (await old.Model.RetrainAsync(Cancel)).Champion!.Value;
        await old.PredictAsync(Parcels[460..480]);
        var before = await old.Model.GetReportAsync(DateTimeOffset.UnixEpoch, null, Cancel);

        var next = await DeployAsync(
            Grains,
            Name,
            p => new StrictOrder(p.Number, p.Km, p.VeryLate),
            order => order.VeryLate,
            new()
            {
                Key = order => order.Number,
                Training = new() { Kind = ModelKind.Linear },
            }
        );
        var predictions = await next.PredictAsync(Parcels[480..520]);

        Assert.Equal(0, await old.ReportAsync(Parcels[480..520]));
        Assert.False(await old.Model.ReportOutcomeAsync(predictions[0].Id, true, Cancel));
        Assert.Equal(0, await next.ReportAsync(Parcels[460..480]));
        AssertMentions("The report is about the label 'Late'", Warnings);

        // A key that both have predicted has a case for each label.
        await old.PredictAsync(Parcels[480..490]);
        Assert.Equal(30, await old.ReportAsync(Parcels[460..490]));
        Assert.Equal(40, await next.ReportAsync(Parcels[480..520]));

        var status = await next.Model.RetrainAsync(Cancel);
        Assert.Equal((61, 0), (status.MismatchedOutcomes, status.HeldRows));
        await AssertLabelsAsync(Name, "VeryLate", Parcels[480..520], parcel => parcel.VeryLate);

        var after = await next.Model.GetReportAsync(DateTimeOffset.UnixEpoch, null, Cancel);
        Assert.Equal((100, 60, before.Loss), (after.Outcomes, after.Scored, after.Loss));
        AssertMentions("the label 'Late', without 40 outcomes of other labels", [after.Verdict]);

        await next.PredictAsync(Parcels[520..540]);
        await Api.Models.MoveAliasAsync(Name, "champion", learned, cancellationToken: Cancel);
        Assert.Equal(0, await old.ReportAsync(Parcels[520..530]));
        Assert.Equal(10, await next.ReportAsync(Parcels[530..540]));
        await old.ServeAsync(Parcels[540..560]);
        await old.Model.RetrainAsync(Cancel);
        await AssertLabelsAsync(
            Name,
            "Late",
            [.. Parcels[400..490], .. Parcels[540..560]],
            parcel => parcel.Late
        );
    }

    [Fact]
    public async Task A_later_label_version_starts_again_from_the_rows_and_an_old_silo_cannot_take_it_back()
    {
        const string Name = "label-version";
        var old = await DeployAsync(Http, Name, AsLate, order => order.Late, Keyed);
        await old.ServeAsync(Parcels[400..440]);
        await old.Model.RetrainAsync(Cancel);
        await old.PredictAsync(Parcels[440..460]);

        var next = await DeployAsync(
            Grains,
            Name,
            p => new Order(p.Number, p.Km, p.VeryLate),
            order => order.Late,
            Keyed with
            {
                LabelVersion = 2,
            }
        );
        var champion = await Api.Models.GetAsync(Name, Cancel);
        var restarted = await DeployAsync(Http, Name, AsLate, order => order.Late, Keyed);
        await next.PredictAsync(Parcels[460..500]);

        Assert.Equal(champion.Aliases, (await Api.Models.GetAsync(Name, Cancel)).Aliases);
        Assert.Equal(0, await restarted.ReportAsync(Parcels[460..500]));
        Assert.Equal(20, await restarted.ReportAsync(Parcels[440..460]));
        Assert.Equal(20, await next.ReportAsync(Parcels[460..480]));
        await next.Model.RetrainAsync(Cancel);
        await AssertLabelsAsync(Name, "Late_v2", Parcels[460..480], parcel => parcel.VeryLate);

        // Later cycles prune the dataset, but not the last version of the earlier label.
        foreach (var some in Parcels[500..514].Chunk(2))
        {
            await next.ServeAsync(some);
            await next.Model.RetrainAsync(Cancel);
        }
        Assert.Equal(
            74,
            (await next.Model.GetReportAsync(DateTimeOffset.UnixEpoch, null, Cancel)).Outcomes
        );

        // A predictor that declares no version follows the champion.
        Assert.InRange(await MeanAsync(restarted.Model), 0.4, 0.6);
        Assert.InRange(await MeanAsync(next.Model), 0.1, 0.3);
        Assert.InRange(
            await MeanAsync(Http.Predictor(Name, (Order order) => order.Late)),
            0.1,
            0.3
        );
    }

    private static Order AsLate(Parcel parcel) => new(parcel.Number, parcel.Km, parcel.Late);

    private static async Task<double> MeanAsync(IPredictor<Order, bool> model) =>
        (await model.PredictManyAsync([.. Parcels[1_000..1_200].Select(AsLate)], Cancel)).Average(
            each => each.ProbabilityOf(true)
        );

    private async Task AssertLabelsAsync(
        string model,
        string column,
        Parcel[] parcels,
        Func<Parcel, bool> labelOf
    ) =>
        Assert.Equal(
            parcels.Select(parcel => $"{parcel.Number} {labelOf(parcel)}"),
            (await ReadOutcomesAsync(model))
                .Select(row => $"{row["Number"]} {bool.Parse(row[column])}")
                .Order(StringComparer.Ordinal)
        );

    private sealed record Order(string Number, int Km, bool Late);

    private sealed record StrictOrder(string Number, int Km, bool VeryLate);
}
