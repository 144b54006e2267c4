using OrleansMl.Client;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts;

namespace OrleansMl.Cases.Tests.Typed;

public sealed class TypedOptionTests(CasesSilo silo) : TypedTest(silo)
{
    private static readonly IReadOnlyList<Loan> Loans = Draw(2_000, (_, random) =>
    {
        var risk = random.Next(10) / 10.0;
        return new Loan(risk, 1, random.NextDouble() < risk);
    });

    [Fact]
    public async Task Costs_move_the_threshold()
    {
        var model = await Grains.TrainAsync(
            Loans,
            loan => loan.Lost,
            "option-costs",
            new() { Kind = ModelKind.Linear, Costs = new(FalseNegative: 9) },
            Cancel
        );

        var prediction = await model.PredictAsync(new(0.3, 1), Cancel);

        Assert.True(prediction.Value);
        Assert.InRange(prediction.ProbabilityOf(true), 0.15, 0.4);
    }

    [Fact]
    public async Task A_weight_is_no_input_and_says_how_much_a_row_counts()
    {
        var weighted = Loans.Select(loan => loan with { Amount = loan.Lost ? 9 : 1 });

        var model = await Http.TrainAsync(
            weighted,
            loan => loan.Lost,
            "option-weights",
            new() { Weight = loan => loan.Amount },
            Cancel
        );

        Assert.InRange(
            (await model.PredictAsync(new(0.3, 1), Cancel)).ProbabilityOf(true),
            0.65,
            0.9
        );
    }

    [Fact]
    public async Task Two_quantiles_of_the_label_are_not_taken_for_its_value()
    {
        var trips = Draw(400, (i, random) => new Trip(i % 20, (i % 20 * 60) + random.Next(300)));
        const string Quantiles = """
            output_features:
              - { name: low, column: Seconds, type: number, loss: { type: quantile, quantile: 0.1 } }
              - { name: high, column: Seconds, type: number, loss: { type: quantile, quantile: 0.9 } }
            """;
        var model = await Grains.TrainAsync(
            trips,
            trip => trip.Seconds,
            "option-quantiles",
            new() { Yaml = Quantiles, Iterations = 5 },
            Cancel
        );

        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            model.PredictAsync(trips[0], Cancel)
        );

        Assert.Contains("'low', 'high' for Trip.Seconds", error.Message);
        Assert.Contains("Interval", error.Message);
        AssertMentions("Predictions will fail", Warnings);
    }

    [Fact]
    public async Task Online_learning_starts_from_the_served_version_and_says_that_trees_cannot_do_it()
    {
        const string Name = "option-online";
        var topic = Http.Topic<Loan>(Name);
        var model = await Http.TrainAsync(Loans, loan => loan.Lost, Name, null, Cancel);
        await Assert.ThrowsAsync<OrleansMlException>(() =>
            model.PredictAsync(new(1e300, 1), Cancel)
        );

        // A version that is registered, but never promoted, as after a cancelled call.
        var held = await Api.Runs.SubmitAsync(
            $"{{ model: {Name}, dataset: {Name}, row_class: other, input_features: all, output_features: [{{ name: Lost, type: binary }}] }}",
            null,
            Cancel
        );
        await Api.Runs.WaitAsync(held.Id, Cancel);
        var error = await Assert.ThrowsAsync<OrleansMlException>(() =>
            Http.LearnOnlineAsync(topic, loan => loan.Lost, Name, null, Cancel)
        );

        Assert.Contains($"The served version: {Name}@1 ", error.Message);
        Assert.Contains("Kind = ModelKind.Linear", error.Message);
        Assert.DoesNotContain("model_type", error.Message);
    }

    [Fact]
    public async Task Missing_rows_an_unknown_split_column_and_free_text_are_described_in_terms_of_the_class()
    {
        var empty = await Assert.ThrowsAsync<OrleansMlException>(() =>
            Grains.TrainAsync(Loans.Take(0), loan => loan.Lost, "option-words", null, Cancel)
        );
        var time = await Assert.ThrowsAsync<InvalidInputException>(() =>
            Http.TrainAsync(
                Loans,
                loan => loan.Lost,
                "option-words",
                new() { Splits = new() { Time = "At" } },
                Cancel
            )
        );
        string[] words = ["parcel", "invoice", "please", "again", "today", "thanks", "my", "the"];
        var tickets = Draw(300, (i, random) =>
            new
            {
                Text = $"{string.Join(' ', random.GetItems(words, 8))} {(i % 2 == 0 ? "broken" : "fine")}",
                Urgent = i % 2 == 0,
            }
        );
        var text = await Http.TrainAsync(
            tickets,
            ticket => ticket.Urgent,
            "option-words",
            null,
            Cancel
        );

        Assert.EndsWith("expected rows, but the collection or query has none.", empty.Message);
        Assert.Equal(
            "Splits.Time: expected a property of Loan that is not left out (Risk, Amount, Lost), got 'At'.",
            time.Message
        );
        AssertMentions("L2 penalty", text.Notes);
        Assert.DoesNotContain(text.Notes, note => note.Contains("trainer."));
    }

    private sealed record Loan(double Risk, double Amount, bool Lost = false);

    private sealed record Trip(double Km, double Seconds);
}
