using System.Numerics;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Architectures.Text;

/// <summary>Decides how text inputs without a pretrained encoder are vectorized.</summary>
internal static class TextDefaults
{
    private const int MaxBuckets = 4_096;

    /// <summary>With fewer buckets, additional terms mostly collide with the words.</summary>
    private const int MinBucketsForCharacters = 1_024;

    /// <summary>A run that counts no vocabularies has fewer buckets if texts × buckets would exceed this.</summary>
    private const long MaxTableValues = 1 << 27;

    /// <summary>A short text fills few buckets, and Newton's method skips the empty ones.</summary>
    private const int MaxSolvedBuckets = 1_024;

    private const int MaxTerms = 65_536;

    /// <summary>The most terms × outputs, of which Newton's method holds a dozen arrays.</summary>
    private const int MaxWeights = 1 << 23;

    /// <summary>What the sparse row of a typical text costs Newton's method, in dense features.</summary>
    public const int VocabularyWidth = 256;

    /// <summary>Fills in the keys that the text inputs omit. A warm start keeps those of its version.</summary>
    public static (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) Decide(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start,
        PlanReading reading
    )
    {
        // The members of an ensemble are planned separately.
        if (config.Members.Count > 0 || start?.Graph is not null)
            return (config, []);

        // Only Newton's method works on sparse rows. Other models would train on every zero of a vocabulary.
        if (
            config
                is {
                    Family.Traits.ReadsSparseRows: true,
                    Online: null,
                    Privacy: null,
                    TrainsEncoders: false
                }
            && start is null
            && config.Inputs.Any(IsHashed)
        )
        {
            var outputs = Math.Max(1, DatasetSizes.CountOutputs(config, dataset));
            var terms = Math.Clamp(MaxWeights / outputs, MaxBuckets, MaxTerms);
            var listed = Fill(config, dataset.Rows, terms, start, reading);
            if (SolverDefaults.IsSolved(listed.Config, dataset))
                return listed;
        }

        return Fill(config, dataset.Rows, terms: null, start, reading);
    }

    /// <summary>Returns whether a text input has a vocabulary.</summary>
    public static bool HasVocabulary(TrainingConfig config) =>
        config.Inputs.Any(input =>
            input.Preprocessing is TextPreprocessing { VocabularySize: not null }
        );

    /// <summary>Returns a note if a limit keeps a model from reading all terms of a text; otherwise null.</summary>
    public static string? DescribeLimit(
        InputFeatureConfig input,
        string path,
        TextTransform text,
        TrainingConfig config
    )
    {
        if (text.Omitted is var (texts, terms))
            return $"The vocabulary of '{input.Column}' holds its {text.Width:N0} most frequent terms (preprocessing.vocabulary_size). About {100 * texts:0.#}% of the training rows have a rarer term, and the model ignores {100 * terms:0.#}% of all terms.";

        return
            config
                is { CountsVocabularies: true, Task: not TableTask, StartFrom: null, Online: null }
            && !text.HasVocabulary
            && !config.HasKey($"{path}.preprocessing")
            ? $"The terms of '{input.Column}' share {text.Width:N0} hash buckets. A linear model with the newton optimizer has a weight for each term, and is usually better if the text matters most. If the values are names that repeat, use type: category."
            : null;
    }

    private static (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) Fill(
        TrainingConfig config,
        long rows,
        int? terms,
        ModelStart? start,
        PlanReading reading
    )
    {
        var inputs = config.Inputs.ToList();
        var texts = rows * inputs.Count(IsHashed);
        List<ChosenKey> chosen = [];
        foreach (var (i, input) in config.Inputs.Index().Where(pair => IsHashed(pair.Item)))
        {
            var path = $"input_features[{i}].preprocessing";
            var written = (TextPreprocessing)input.Preprocessing;
            var earlier = start?.Input(input.Name)?.Transform as TextTransform;
            var keys =
                earlier is null
                || (written.Weighting ?? WeightingOf(earlier)) != WeightingOf(earlier)
                    ? Complete(written, config, texts, terms)
                    : Inherit(written, earlier);
            var transform = TransformOf(keys, allowsMissing: false);
            if (
                config.Privacy is not null
                && transform.IsTfIdf
                && earlier?.HasSameFeatures(transform) != true
            )
                reading.ReportKey(
                    path,
                    "weighting",
                    "tfidf would store term frequencies of the private rows in the model; set weighting: binary."
                );

            if (transform.HasVocabulary && config.Combiner.Kind is CombinerKind.Kernel)
                reading.ReportKey(
                    path,
                    "vocabulary_size",
                    "a kernel model does not support a vocabulary; use hash_buckets."
                );

            if (keys == written || transform == new TextTransform(TextPreprocessing.BinaryBuckets))
                continue;
            inputs[i] = input with { Preprocessing = keys };
            chosen.Add(new ChosenKey(path, ToYaml(transform)));
        }

        return chosen.Count == 0
            ? (config, [])
            : (
                config with
                {
                    InputFeatures = new() { Listed = inputs, Except = null },
                },
                chosen
            );
    }

    /// <summary>Creates the transform. Without any keys, it is a binary bag of words.</summary>
    public static TextTransform TransformOf(TextPreprocessing keys, bool allowsMissing) =>
        new(keys.VocabularySize ?? keys.Places ?? TextPreprocessing.BinaryBuckets, allowsMissing)
        {
            MaxTerms = keys.VocabularySize ?? 0,
            Ngrams = keys.Ngrams ?? 1,
            HasCharacterNgrams = keys.CharacterNgrams ?? false,
            IsTfIdf = keys.Weighting is TextWeighting.Tfidf,
        };

    /// <summary>Estimates the cost of a text for Newton's method, in dense features.</summary>
    public static int SolvedWidth(TextPreprocessing keys)
    {
        var text = TransformOf(keys, allowsMissing: false);
        return text.HasVocabulary ? VocabularyWidth
            : text.IsTfIdf ? Math.Min(text.Width, MaxSolvedBuckets)
            : text.Width;
    }

    private static bool IsHashed(InputFeatureConfig input) =>
        input
            is {
                Preprocessing: TextPreprocessing,
                Encoder.Kind: EncoderKind.Passthrough or EncoderKind.Mlp
            };

    private static TextPreprocessing Complete(
        TextPreprocessing keys,
        TrainingConfig config,
        long texts,
        int? terms
    )
    {
        if (
            keys is { Places: null, Weighting: not TextWeighting.Binary }
            && (keys.VocabularySize ?? terms) is { } size
        )
            return keys with
            {
                Weighting = TextWeighting.Tfidf,
                VocabularySize = size,
                Ngrams = keys.Ngrams ?? 2,
                CharacterNgrams = keys.CharacterNgrams ?? true,
            };

        // Trees ignore the scale of a feature, and kernel models learn it. Online and private training cannot count terms in advance.
        var isTfIdf = keys.Weighting is { } weighting
            ? weighting is TextWeighting.Tfidf
            : config is { Family.Traits.ReadsSparseRows: true, Online: null, Privacy: null };
        var affordable = config.CountsVocabularies
            ? MaxBuckets
            : Math.Clamp(
                MaxTableValues / Math.Max(1, texts),
                TextPreprocessing.BinaryBuckets,
                MaxBuckets
            );
        var buckets = keys.Places
            ?? (
                isTfIdf
                    ? 1 << BitOperations.Log2((ulong)affordable)
                    : TextPreprocessing.BinaryBuckets
            );
        return keys with
        {
            Weighting = isTfIdf ? TextWeighting.Tfidf : TextWeighting.Binary,
            Places = buckets,
            Ngrams = keys.Ngrams ?? (isTfIdf && buckets >= MaxBuckets ? 2 : 1),
            CharacterNgrams = keys.CharacterNgrams
                ?? (isTfIdf && buckets >= MinBucketsForCharacters),
        };
    }

    private static TextPreprocessing Inherit(TextPreprocessing keys, TextTransform earlier) =>
        keys with
        {
            Weighting = keys.VocabularySize is null ? WeightingOf(earlier) : TextWeighting.Tfidf,
            VocabularySize = keys.VocabularySize
                ?? (earlier.HasVocabulary && keys.Places is null ? earlier.MaxTerms : null),
            Places = keys.Places
                ?? (
                    earlier.HasVocabulary || keys.VocabularySize is not null ? null : earlier.Width
                ),
            Ngrams = keys.Ngrams ?? earlier.Ngrams,
            CharacterNgrams = keys.CharacterNgrams ?? earlier.HasCharacterNgrams,
        };

    private static TextWeighting WeightingOf(TextTransform text) =>
        text.IsTfIdf ? TextWeighting.Tfidf : TextWeighting.Binary;

    private static string ToYaml(TextTransform text) =>
        $"{{ weighting: {(text.IsTfIdf ? "tfidf" : "binary")}, {(text.HasVocabulary ? "vocabulary_size" : "hash_buckets")}: {text.Width}, ngrams: {text.Ngrams}, character_ngrams: {(text.HasCharacterNgrams ? "true" : "false")} }}";
}
