using OrleansMl.Client.Rows;
using OrleansMl.Client.Typed.Learners;
using OrleansMl.Contracts.Serving.Learners;

namespace OrleansMl.Client.Typed;

/// <inheritdoc cref="ILearner{TRow}"/>
internal sealed class Learner<TRow>(ILearnerCalls calls) : ILearner<TRow>
{
    // Each of an application's grains may create a learner, so the class is inspected only once.
    private static readonly Lazy<List<RowMember>> Columns = new(() =>
        RowType.ColumnsOf(typeof(TRow))
    );

    public Task CreateAsync(LearnerSpec settings, CancellationToken cancellationToken = default) =>
        calls.PutAsync(settings, cancellationToken);

    public Task<LearnerSnapshot> GetStatusAsync(
        int top = 0,
        CancellationToken cancellationToken = default
    ) => calls.GetAsync(top, cancellationToken);

    public IKeyModel<TRow> ForKey(string key) => new KeyModel(calls, key);

    private static ReadOnlyMemory<byte> Write(TRow row) => RowType.Write(row, Columns.Value);

    private sealed class KeyModel(ILearnerCalls calls, string key) : IKeyModel<TRow>
    {
        public Task<LearnResult> LearnAsync(
            TRow row,
            string? id = null,
            CancellationToken cancellationToken = default
        ) =>
            calls.LearnAsync(
                key,
                id ?? CommandId.New(TimeProvider.System),
                Write(row),
                cancellationToken
            );

        public async Task<KeyPrediction> PredictAsync(
            TRow row,
            CancellationToken cancellationToken = default
        ) => (await PredictManyAsync([row], cancellationToken))[0];

        public async Task<IReadOnlyList<KeyPrediction>> PredictManyAsync(
            IEnumerable<TRow> rows,
            CancellationToken cancellationToken = default
        ) =>
            (
                await calls.PredictAsync(
                    key,
                    [.. rows.Select(Write)],
                    explain: false,
                    cancellationToken
                )
            ).Predictions;

        public async Task<KeyPrediction> ExplainAsync(
            TRow row,
            CancellationToken cancellationToken = default
        ) =>
            (
                await calls.PredictAsync(key, [Write(row)], explain: true, cancellationToken)
            ).Predictions[0];

        public Task ResetAsync(CancellationToken cancellationToken = default) =>
            calls.ResetAsync(key, cancellationToken);
    }
}
