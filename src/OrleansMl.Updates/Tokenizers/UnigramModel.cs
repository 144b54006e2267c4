using System.Text.Json;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>SentencePiece's unigram model, as in XLM-RoBERTa and T5: the Viterbi algorithm finds the most likely segmentation.</summary>
/// <remarks>Hugging Face sums scores in double precision, which decides ties. Microsoft.ML.Tokenizers takes single-precision scores.</remarks>
internal sealed class UnigramModel : SubwordModel
{
    private const double UnknownPenalty = 10;

    private readonly PrefixTree _pieces = new();
    private readonly double[] _scores;
    private readonly double _unknownScore;
    private readonly int _unknown;

    public UnigramModel(JsonElement model)
        : base(model)
    {
        _scores =
        [
            .. model.Required("vocab").EnumerateArray().Select(entry => entry[1].GetDouble()),
        ];
        _unknownScore = _scores.Min() - UnknownPenalty;
        _unknown = model.Required("unk_id").GetInt32();
        foreach (var (piece, id) in Vocabulary)
        {
            _pieces.Add(CodePoint.Decode(piece), id);
        }
    }

    public override string Algorithm => "Unigram";

    public override void Append(CodePoint[] word, List<TextToken> tokens)
    {
        var best = BestPaths(word);
        var path = new Stack<(int Id, Range Range)>();
        for (var end = word.Length; end > 0; )
        {
            var id = best[end].Id;
            var start = end - best[end].Length;
            while (id == _unknown && start > 0 && best[start].Id == _unknown)
            {
                start -= best[start].Length;
            }

            path.Push((id, start..end));
            end = start;
        }

        foreach (var (id, range) in path)
        {
            if (id != _unknown || !TryAppendBytes(word.AsSpan(range), tokens))
            {
                tokens.Add(TokenOf(id, word.AsSpan(range)));
            }
        }
    }

    /// <summary>Returns, for each prefix length, the score and the last token of its best segmentation.</summary>
    private (double Score, int Id, int Length)[] BestPaths(CodePoint[] word)
    {
        var best = new (double Score, int Id, int Length)[word.Length + 1];
        for (var start = 0; start < word.Length; start++)
        {
            TokenizerDeadline.Check();
            var node = 0;
            var known = false;
            for (
                var i = start;
                i < word.Length && _pieces.TryStep(ref node, word[i], out var id);
                i++
            )
            {
                if (id >= 0)
                {
                    Consider(start, i + 1, id, _scores[id]);
                    known |= i == start;
                }
            }

            if (!known)
            {
                Consider(start, start + 1, _unknown, _unknownScore);
            }
        }

        return best;

        void Consider(int start, int end, int id, double score)
        {
            if (best[end].Length == 0 || best[start].Score + score > best[end].Score)
            {
                best[end] = (best[start].Score + score, id, end - start);
            }
        }
    }
}
