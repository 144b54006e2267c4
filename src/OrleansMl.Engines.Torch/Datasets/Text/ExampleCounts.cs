using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Tasks.Entities;
using OrleansMl.Core.Training.Tasks.LanguageModels;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Engines.Torch.Datasets.Text;

/// <summary>Counts the rows that tokenization changed, for a run's notes.</summary>
internal sealed class ExampleCounts(ModelPlan plan)
{
    private readonly SortedDictionary<ExampleRemarks, (long Rows, long First)> _counts = [];
    private long _rows;
    private long _full;

    /// <summary>Whether the rows are a task's examples, of which none has a labeled token.</summary>
    public bool AreAllUnlabeled =>
        _rows > 0 && _counts.GetValueOrDefault(ExampleRemarks.Unlabeled).Rows == _rows;

    private int MaxTokens { get; set; }

    public IEnumerable<string> Notes =>
        [
            .. _counts.Select(count =>
                Describe(count.Key, $"{count.Value.Rows:N0} of {_rows:N0} rows", count.Value.First)
            ),
            .. _full == 0 || plan.Graph?.Objective is CausalLanguageModeling or TokenClassification
                ? []
                : (string[])
                    [
                        $"{_full:N0} of {_rows:N0} texts reach the limit of {MaxTokens:N0} tokens, at which they are truncated (text.max_tokens).",
                    ],
        ];

    /// <param name="remarks">The encoder's remarks.</param>
    /// <param name="isFull">Whether the row has the most tokens that the model reads.</param>
    /// <param name="maxTokens">That number of tokens.</param>
    /// <param name="row">The row's number in the dataset, from 1.</param>
    public void Add(ExampleRemarks remarks, bool isFull, int maxTokens, long row)
    {
        MaxTokens = isFull || _rows == 0 ? maxTokens : MaxTokens;
        _rows++;
        _full += isFull ? 1 : 0;
        if (remarks is ExampleRemarks.None)
            return;

        foreach (
            var remark in Enum.GetValues<ExampleRemarks>()
                .Where(remark => (remarks & remark) != ExampleRemarks.None)
        )
        {
            var (rows, first) = _counts.GetValueOrDefault(remark, (0, row));
            _counts[remark] = (rows + 1, first);
        }
    }

    private string Describe(ExampleRemarks remark, string rows, long first) =>
        remark switch
        {
            ExampleRemarks.Truncated =>
                $"Warning: {rows} exceed the limit of {MaxTokens:N0} tokens (text.max_tokens), so their ends are neither learned nor scored. The first is row {first:N0}.",
            ExampleRemarks.Unlabeled =>
                $"Warning: {rows} have no completion or assistant's turn within the limit of {MaxTokens:N0} tokens (text.max_tokens), so they are neither learned nor scored. The first is row {first:N0}.",
            ExampleRemarks.MisalignedSpan =>
                $"Warning: {rows} have a span that begins or ends inside a word or on a space; it tags every word that it touches. The first is row {first:N0}. Offsets must count Unicode code points, with an exclusive end. Tools that count UTF-16 units, as doccano does, shift them after each emoji.",
            ExampleRemarks.HasMarks =>
                $"{rows} have their own start or end token, which was not added again.",
            ExampleRemarks.SpaceInserted =>
                $"In {rows}, the prompt and the completion would form one word, so the tokenizer put a space between them. The first is row {first:N0}.",
            _ =>
                $"{rows} are conversations. The tokenizer's chat template writes them, and the loss covers only the assistant's turns.",
        };
}
