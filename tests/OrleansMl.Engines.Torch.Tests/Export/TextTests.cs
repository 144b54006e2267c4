using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Export;

public sealed class TextTests : IDisposable
{
    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Theory]
    [InlineData("")]
    [InlineData("model_type: trees\ntrees: { min_data_in_leaf: 5 }")]
    [InlineData("trainer: { epochs: 4 }")]
    public void Free_text_is_learned_from_its_words_and_served_as_raw_strings(string more)
    {
        string[] places = ["am Bahnhof", "vor der TÜR,", "im Büro (2. Stock)", "日本 へ", ""];
        var data = new MemoryDataset(400)
            .Text("remark", row => row % 19 == 0 ? null
                : row % 23 == 0 ? " ... "
                : $"{places[row % 5]} Sendung {row} {(IsLate(row) ? "LEIDER beschädigt" : "ok, danke")}")
            .Boolean("late", row => IsLate(row));

        // The export is compared with the trained model on the first rows, as raw strings.
        var outcome = _bench.Train(
            data,
            $$"""
            model: m
            dataset: memory
            input_features: { text: true }
            output_features: [{ name: late, type: binary }]
            {{more}}
            """,
            _observer
        );

        Assert.InRange(outcome.Evaluations[0].Metrics["accuracy"], 0.9, 1);
        TrainingBench.CheckExport(outcome);

        static bool IsLate(int row) => row * 7 % 10 < 3;
    }

    [Fact]
    public void Word_order_is_learned_from_word_ngrams()
    {
        var data = new MemoryDataset(300)
            .Text("remark", row => row % 11 == 0 ? null
                : row % 13 == 0 ? "good"
                : row % 2 == 0 ? $"not bad, good {row}"
                : $"bad, not good {row}")
            .Boolean("well", row => row % 2 == 0);
        Assert.InRange(Train(1), 0.4, 0.75);
        Assert.InRange(Train(3), 0.85, 1);

        double Train(int ngrams)
        {
            var outcome = _bench.Train(
                data,
                $$"""
                model: m
                dataset: memory
                input_features:
                  - { name: remark, type: text, preprocessing: { ngrams: {{ngrams}}, hash_buckets: 2048 } }
                output_features: [{ name: well, type: binary }]
                model_type: trees
                trees: { min_data_in_leaf: 20, num_iterations: 20 }
                """,
                _observer
            );
            TrainingBench.CheckExport(outcome);
            return outcome.Evaluations[0].Metrics["accuracy"];
        }
    }
}
