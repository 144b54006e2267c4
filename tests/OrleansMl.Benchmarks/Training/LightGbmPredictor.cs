using System.Runtime.InteropServices;
using OrleansMl.Engines.Torch.Estimators.Trees;

namespace OrleansMl.Benchmarks.Training;

/// <summary>Predicts raw scores with the fastest functions of LightGBM's C API, on one thread.</summary>
internal sealed unsafe partial class LightGbmPredictor : IDisposable
{
    private const string Library = "lib_lightgbm";
    private const string Settings = "num_threads=1 verbosity=-1";

    private readonly nint _booster;
    private readonly nint _singleRow;
    private readonly int _columns;

    public LightGbmPredictor(string model, int columns)
    {
        _columns = columns;
        LightGbm.Check(LightGbm.LGBM_BoosterLoadModelFromString(model, out _, out _booster));
        LightGbm.Check(
            LGBM_BoosterPredictForMatSingleRowFastInit(
                _booster,
                LightGbm.RawScore,
                first: 0,
                count: -1,
                LightGbm.Single,
                columns,
                Settings,
                out _singleRow
            )
        );
    }

    public void Predict(float[] features, double[] scores)
    {
        fixed (float* data = features)
        fixed (double* result = scores)
            LightGbm.Check(
                scores.Length == 1
                    ? LGBM_BoosterPredictForMatSingleRowFast(_singleRow, data, out _, result)
                    : LightGbm.LGBM_BoosterPredictForMat(
                        _booster,
                        data,
                        LightGbm.Single,
                        scores.Length,
                        _columns,
                        isRowMajor: 1,
                        LightGbm.RawScore,
                        first: 0,
                        count: -1,
                        Settings,
                        out _,
                        result
                    )
            );
    }

    public void Dispose()
    {
        LightGbm.Check(LGBM_FastConfigFree(_singleRow));
        LightGbm.Check(LightGbm.LGBM_BoosterFree(_booster));
    }

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int LGBM_BoosterPredictForMatSingleRowFastInit(
        nint booster,
        int kind,
        int first,
        int count,
        int type,
        int columns,
        string parameters,
        out nint config
    );

    [LibraryImport(Library)]
    private static partial int LGBM_BoosterPredictForMatSingleRowFast(
        nint config,
        void* data,
        out long length,
        double* result
    );

    [LibraryImport(Library)]
    private static partial int LGBM_FastConfigFree(nint config);
}
