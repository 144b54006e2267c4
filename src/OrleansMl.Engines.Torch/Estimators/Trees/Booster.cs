using System.Buffers;
using System.Text;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>A LightGBM booster, trained one iteration at a time.</summary>
internal sealed unsafe class Booster : IDisposable
{
    private const int TypicalTextBytes = 4 << 20;

    /// <summary>Creating a ranker resizes tables that LightGBM shares within the process.</summary>
    private static readonly Lock Creating = new();

    private nint _handle;

    public Booster(TreeRows rows, string parameters)
    {
        lock (Creating)
            LightGbm.Check(LightGbm.LGBM_BoosterCreate(rows.Handle, parameters, out _handle));
    }

    private Booster(nint handle) => _handle = handle;

    /// <summary>The threads for predictions. LightGBM keeps one thread count per process, so this also applies to the next iteration.</summary>
    public int PredictionThreads { get; set; } = 1;

    /// <summary>The training loss.</summary>
    public double Loss => LossOn(0);

    /// <summary>The loss on the rows of <see cref="Validate"/>.</summary>
    public double ValidationLoss => LossOn(1);

    /// <summary>Scores each further tree on rows that have the bins of the training rows.</summary>
    public void Validate(TreeRows rows) =>
        LightGbm.Check(LightGbm.LGBM_BoosterAddValidData(_handle, rows.Handle));

    /// <summary>Returns the predictions for the training rows, as probabilities or numbers: rows × classes.</summary>
    public float[] GetTrainingPredictions(int classes)
    {
        LightGbm.Check(LightGbm.LGBM_BoosterGetNumPredict(_handle, 0, out var count));
        var byClass = new double[count];
        ReadTrainingScores(byClass);
        var rows = byClass.Length / classes;
        var predictions = new float[byClass.Length];
        for (var i = 0; i < predictions.Length; i++)
            predictions[i] = (float)byClass[(i % classes * rows) + (i / classes)];
        return predictions;
    }

    /// <summary>Writes the training rows' predictions as classes × rows. With a custom objective they are raw scores.</summary>
    public void ReadTrainingScores(double[] scores)
    {
        fixed (double* result = scores)
            LightGbm.Check(LightGbm.LGBM_BoosterGetPredict(_handle, 0, out _, result));
    }

    /// <summary>Loads a booster from LightGBM's text format.</summary>
    public static Booster Read(string text)
    {
        LightGbm.Check(LightGbm.LGBM_BoosterLoadModelFromString(text, out _, out var handle));
        return new Booster(handle);
    }

    /// <summary>Prepends an earlier booster's trees.</summary>
    public void Follow(Booster before) =>
        LightGbm.Check(LightGbm.LGBM_BoosterMerge(_handle, before._handle));

    /// <summary>Runs one boosting iteration. Returns false when no further split is worthwhile.</summary>
    public bool TrainOneIteration()
    {
        LightGbm.Check(LightGbm.LGBM_BoosterUpdateOneIter(_handle, out var isFinished));
        return isFinished == 0;
    }

    /// <summary>Adds an iteration for a custom objective's derivatives, as classes × rows; returns false if no split improves the loss.</summary>
    public bool TrainOneIteration(float[] gradients, float[] hessians)
    {
        int isFinished;
        fixed (float* first = gradients)
        fixed (float* second = hessians)
            LightGbm.Check(
                LightGbm.LGBM_BoosterUpdateOneIterCustom(_handle, first, second, out isFinished)
            );
        return isFinished == 0;
    }

    /// <summary>Adds a first iteration without splits. A model needs at least one to be stored.</summary>
    public void AddConstant()
    {
        Change("min_gain_to_split=1e300");
        TrainOneIteration();
    }

    /// <summary>Changes the parameters for subsequent iterations.</summary>
    public void Change(string parameters) =>
        LightGbm.Check(LightGbm.LGBM_BoosterResetParameter(_handle, parameters));

    /// <summary>Adds the raw scores of a range of iterations, excluding the initial scores.</summary>
    /// <param name="features">The features in row-major order.</param>
    /// <param name="width">Features of a row.</param>
    /// <param name="first">The first iteration.</param>
    /// <param name="count">The number of iterations.</param>
    /// <param name="scores">The rows × classes scores to add to.</param>
    public void Add(
        ReadOnlySpan<float> features,
        int width,
        int first,
        int count,
        Span<double> scores
    )
    {
        var predictions = new double[scores.Length];
        fixed (float* data = features)
        fixed (double* result = predictions)
            LightGbm.Check(
                LightGbm.LGBM_BoosterPredictForMat(
                    _handle,
                    data,
                    LightGbm.Single,
                    features.Length / width,
                    width,
                    1,
                    LightGbm.RawScore,
                    first,
                    count,
                    $"num_threads={PredictionThreads}",
                    out _,
                    result
                )
            );
        for (var i = 0; i < predictions.Length; i++)
            scores[i] += predictions[i];
    }

    /// <summary>Serializes the first iterations in LightGBM's text format.</summary>
    public string Write(int iterations)
    {
        // Asking for the length alone would format the whole model once more. A new array of this size would start a full collection.
        var rented = ArrayPool<byte>.Shared.Rent(TypicalTextBytes);
        var text = rented;
        var length = WriteTo(text, iterations);
        if (length > text.Length)
        {
            text = new byte[length];
            WriteTo(text, iterations);
        }

        var model = Encoding.UTF8.GetString(text.AsSpan(0, (int)length - 1));
        ArrayPool<byte>.Shared.Return(rented);
        return model;
    }

    private double LossOn(int dataset)
    {
        // LightGBM writes one value per configured metric, and there is only one.
        double loss;
        LightGbm.Check(LightGbm.LGBM_BoosterGetEval(_handle, dataset, out _, &loss));
        return loss;
    }

    /// <summary>Writes the text if it fits, and returns its length including the final zero.</summary>
    private long WriteTo(byte[] text, int iterations)
    {
        long length;
        fixed (byte* place = text)
            LightGbm.Check(
                LightGbm.LGBM_BoosterSaveModelToString(
                    _handle,
                    0,
                    iterations,
                    0,
                    text.Length,
                    out length,
                    place
                )
            );
        return length;
    }

    public void Dispose()
    {
        if (_handle != 0)
            _ = LightGbm.LGBM_BoosterFree(_handle);
        _handle = 0;
    }
}
