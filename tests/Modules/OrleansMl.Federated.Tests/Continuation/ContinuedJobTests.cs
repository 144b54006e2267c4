using OrleansMl.Contracts;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Core.Tables;

namespace OrleansMl.Federated.Tests.Continuation;

public sealed class ContinuedJobTests
{
    private static readonly string[] Kinds = ["a", "b", "c"];

    [Fact]
    public void A_grown_model_starts_with_the_champions_predictions_and_can_omit_its_new_input()
    {
        var table = People(60, (row, _) => (double)row["x"] + (double)row["z"]);
        var champion = new TableJob(
            table.Declare(["kind", "x", "age"]).Replace(",\"c\"", ""),
            table.People
        ).Model;
        var job = new TableJob(table.Declare(table.Inputs), table.People, champion);
        var omitted = job.Omit();

        Assert.Equal(["z"], job.Added.Inputs);
        Assert.Equal(1, job.Added.Values["kind"]);
        Assert.All(table.People[0].Rows.Zip(table.People[0].Without("z").Rows), rows =>
        {
            Assert.Equal(champion.Predict(rows.First)[1], job.Start.Predict(rows.First)[1], 1e-6);
            Assert.Equal(job.Model.Predict(rows.Second)[1], omitted.Predict(rows.First)[1], 1e-5);
        });
    }

    [Fact]
    public void A_new_input_is_learned_and_promoted_without_harming_the_apps_that_lack_it()
    {
        var table = People(500, (row, _) => (double)row["x"] + (2 * (double)row["z"]) + 1);
        var (fleet, unseen) = (table.People.Take(200).ToList(), table.People.Skip(200).ToList());
        var champion = new TableJob(table.Declare(["x", "kind"]), fleet).Model;

        var job = new TableJob(table.Declare(table.Inputs), fleet, champion);
        var evaluation = job.Evaluate();

        var gain = champion.Loss(unseen) - job.Model.Loss(unseen);
        var interval = evaluation.Own.ConfidenceIntervals["log_loss_gain"];
        Assert.True(job.HoldsOut);
        Assert.Null(evaluation.Objection);
        Assert.InRange(gain, Math.Max(0.1, interval.Low), interval.High);
        Assert.InRange(evaluation.Own.Metrics["log_loss_gain_without_new"], -0.02, 0.02);
        Assert.InRange(
            job.Model.Loss(unseen.Select(person => person.Without("z"))),
            0,
            1.02 * champion.Loss(unseen)
        );
    }

    [Theory]
    [InlineData("z")]
    [InlineData("kind")]
    public void A_new_input_needs_five_devices(string column)
    {
        var table = People(30, (row, _) => (double)row["x"]);
        var champion = new TableJob(table.Declare(["x"]), table.People).Model;

        TableJob Continue(int updated) =>
            new(
                table.Declare(["x", column]),
                [.. table.People.Select((each, i) => i < updated ? each : each.Without(column))],
                champion
            );

        var error = Assert.Throws<InvalidInputException>(() => Continue(updated: 4));
        Assert.Contains($"the new input '{column}'", error.Message);
        Assert.Equal([column], Continue(updated: 5).Added.Inputs);
    }

    [Fact]
    public void A_new_input_that_takes_over_from_an_old_one_is_not_promoted()
    {
        var table = People(200, (row, _) => 3 * (double)row["z"], correlation: 0.8);
        var champion = new TableJob(table.Declare(["x"]), table.People).Model with { Examples = 1 };

        var evaluation = new TableJob(table.Declare(["x", "z"]), table.People, champion).Evaluate();

        Assert.True(evaluation.Own.Metrics["log_loss_gain"] > 0.05);
        Assert.Contains("clearly worse for apps that lack", evaluation.Objection);
    }

    [Fact]
    public void After_24_devices_have_become_12_the_model_keeps_the_others_and_reports_no_gain()
    {
        List<(double Kept, double Forgotten, double Reported, bool IsPromoted)> months = [];
        for (var seed = 0; seed < 20; seed++)
        {
            var table = People(224, (row, quirk) => (double)row["x"] + quirk, seed: seed);
            var features = table.Declare(table.Inputs);
            var unseen = table.People.Skip(24).ToList();
            var champion = new TableJob(features, [.. table.People.Take(24)]).Model;
            var job = new TableJob(features, [.. table.People.Take(12)], champion);
            var forgetful = new TableJob(
                features,
                [.. table.People.Take(12)],
                champion,
                hasPrior: false
            );
            var evaluation = job.Evaluate();
            Assert.Contains(evaluation.Notes, note =>
                note.Contains("devices that also train", StringComparison.Ordinal)
            );
            months.Add(
                (
                    job.Model.Loss(unseen) - champion.Loss(unseen),
                    forgetful.Model.Loss(unseen) - champion.Loss(unseen),
                    evaluation.Own.Metrics["log_loss_gain"],
                    evaluation.Objection is null
                )
            );
        }

        Assert.InRange(
            months.Average(month => month.Kept),
            0,
            months.Average(month => month.Forgotten) / 4
        );
        Assert.True(months.Average(month => month.Reported) < 0);
        Assert.InRange(months.Count(month => month is { IsPromoted: true, Kept: > 0 }), 0, 2);
    }

    [Fact]
    public void A_continued_number_is_evaluated_in_the_range_that_its_first_job_declared()
    {
        var table = new PeopleTable(
            "fares",
            Enumerable.Range(0, 30).Select(i => new[] { Row(i), Row(i + 30) })
        );
        var plan = new TableJob(table.Declare(table.Inputs), table.People).Model.Plan;
        var spec = FederatedDocument
            .Parse(
                "name: fares\nmodel: { start: fares }\nevaluation: { source: devices }\nstop: { rounds: 1 }"
            )
            .Resolve(start: null, dataset: null, "tester");

        var evaluation = DeclaredModels.InheritEvaluationRange(spec, plan).Evaluation!;

        Assert.InRange(evaluation.TargetMin!.Value, 99.9, 100);
        Assert.InRange(evaluation.TargetMax!.Value, 159, 159.1);

        static Dictionary<string, object> Row(double x) => new() { ["x"] = x, ["y"] = 100 + x };
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(4, true)]
    public void A_model_that_has_seen_more_examples_needs_less_evidence(
        double growth,
        bool isPromoted
    )
    {
        var gain = new LossGain("log_loss", Reference: 0.6, Measured: 0.01, People: 20);

        var doubt = gain.FindDoubt(new(EvaluatedDevices.Unseen) { Growth = growth });

        Assert.Equal(isPromoted, doubt is null);
    }

    [Fact]
    public void Central_rows_steady_a_small_fleet_and_give_way_to_a_large_one_that_differs()
    {
        var central = People(400, (row, _) => (double)row["x"]);
        var features = central.Declare(central.Inputs);
        var start = new TableJob(features, central.People).Model with
        {
            Examples = NewtonPrior.OfCentralRows(100_000).Examples!.Value,
        };
        var same = People(300, (row, _) => (double)row["x"], seed: 1).People;
        var other = People(500, (row, _) => (double)row["z"], seed: 2).People;

        double Loss(IReadOnlyList<Person> people, int devices, bool hasPrior) =>
            new TableJob(features, [.. people.Take(devices)], start, hasPrior).Model.Loss(
                people.Skip(devices)
            );

        var before = start.Loss(same.Skip(6));
        Assert.True(Loss(same, 6, true) - before < (Loss(same, 6, false) - before) / 2);
        Assert.InRange(Loss(other, 200, true), 0, 1.01 * Loss(other, 200, false));
    }

    [Fact]
    public void The_champions_examples_give_way_to_a_reversed_habit()
    {
        var before = People(100, (row, _) => 2 * (double)row["x"]);
        var after = People(100, (row, _) => -2 * (double)row["x"], seed: 1);
        var features = before.Declare(before.Inputs);
        var champion = new TableJob(features, before.People).Model;

        var job = new TableJob(features, after.People, champion);

        Assert.Null(job.Evaluate().Objection);
        Assert.InRange(
            job.Model.Loss(after.People),
            0,
            1.1 * new TableJob(features, after.People).Model.Loss(after.People)
        );
    }

    [Theory]
    [InlineData(
        "name: kind, type: category, values",
        "name: x2, column: kind, type: category, values",
        "differs in its name"
    )]
    [InlineData(
        "name: kind, type: category, values: [\"a\",\"b\",\"c\"]",
        "name: kind, type: text",
        "differs in its name"
    )]
    [InlineData("\"yes\"", "\"yes\", maybe", "needs a new model")]
    [InlineData("output_features", "hidden: [4], output_features", "model.hidden")]
    public void A_change_that_would_break_the_champions_callers_is_rejected(
        string from,
        string to,
        string message
    )
    {
        var table = People(20, (row, _) => (double)row["x"]);
        var features = table.Declare(table.Inputs);
        var champion = new TableJob(features, table.People).Model;

        var error = Assert.Throws<InvalidInputException>(() =>
            new TableJob(features.Replace(from, to), table.People, champion)
        );

        Assert.Contains(message, error.Message);
    }

    /// <param name="logit">The log-odds of a row, given its person's standard normal quirk.</param>
    /// <param name="correlation">That of the inputs x and z.</param>
    private static PeopleTable People(
        int count,
        Func<Dictionary<string, object>, double, double> logit,
        double correlation = 0,
        int seed = 0
    )
    {
        var random = new Random(seed);
        return new("habits", Enumerable.Range(0, count).Select(_ => Rows(Normal(), Normal())));

        List<Dictionary<string, object>> Rows(double quirk, double age) =>
            [
                .. Enumerable
                    .Range(0, 24)
                    .Select(_ =>
                    {
                        var x = Normal();
                        Dictionary<string, object> row = new()
                        {
                            ["x"] = x,
                            ["z"] =
                                (correlation * x)
                                + (Math.Sqrt(1 - (correlation * correlation)) * Normal()),
                            ["age"] = age,
                            ["kind"] = Kinds[random.Next(Kinds.Length)],
                        };
                        row[Person.Target] =
                            random.NextDouble() * (1 + Math.Exp(-logit(row, quirk))) < 1
                                ? "yes"
                                : "no";
                        return row;
                    }),
            ];

        double Normal() =>
            Math.Sqrt(-2 * Math.Log(1 - random.NextDouble()))
            * double.CosPi(2 * random.NextDouble());
    }
}
